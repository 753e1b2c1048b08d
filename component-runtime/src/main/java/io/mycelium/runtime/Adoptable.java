package io.mycelium.runtime;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The node's side of an attempt whose program may outlive the node's JVM.
 *
 * @param leases the folder of the node's leases
 * @param pause the longest pause while no JVM holds a lease for the program
 * @param lockingPause the same if it may hold a lock outside of its node's directory
 * @param port that of a resumed program, which the node has reserved; otherwise 0
 * @param loggedLines how many lines the attempt's log has got, also from earlier JVMs
 */
public record Adoptable(
    Path leases, Pause pause, Pause lockingPause, int port, LongSupplier loggedLines) {
  /** A pause lasts as long as the program has run, within these bounds. */
  public record Pause(Duration least, Duration most) {}
}
