package io.mycelium.runtime;

import java.nio.file.Path;
import java.time.Duration;

/** The node's side of an attempt whose program may outlive the node's JVM. */
public interface Adoptable {

  /**
   * The rules for the program while no JVM holds a lease for it.
   *
   * @param leases the folder of the node's leases
   * @param milliCpus the processors that the next JVM reserves for it
   * @param continuation how long it runs on after the node's last contact
   * @param pause the longest pause
   * @param lockingPause the same if it may hold a lock outside of its node's directory
   */
  record Terms(
      Path leases, int milliCpus, Duration continuation, Pause pause, Pause lockingPause) {}

  /** A pause lasts as long as the program has run, within these bounds. */
  record Pause(Duration least, Duration most) {}

  /** The rules for this attempt. */
  Terms terms();

  /** Whether an earlier JVM has started the program, which then must not be started again. */
  boolean resumes();

  /** The port of a program that {@link #resumes}, which the node has reserved; otherwise 0. */
  int port();

  /** How many lines the attempt's log has got, also from earlier JVMs. */
  long loggedLines();

  /** A later JVM can adopt the attempt from now on, by this token. */
  void declared(String token);

  /** The program is gone without an outcome of its own; a failure follows, which must not count. */
  void lost();
}
