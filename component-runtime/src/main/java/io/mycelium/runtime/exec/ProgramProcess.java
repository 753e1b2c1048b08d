package io.mycelium.runtime.exec;

import io.mycelium.runtime.confinement.LimitedProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * The outermost process of a program, or of its sandbox, with the way of its output to the node.
 */
interface ProgramProcess {

  /** Lets the program run, or run on. */
  void begin(AttemptOutput output) throws IOException;

  /** Takes the output of a program that runs already. */
  void follow(AttemptOutput output);

  /** Waits at most this long for its exit; false if it still runs. */
  boolean awaitExit(Duration time) throws AttemptException, InterruptedException;

  /** The process; empty before its start and after its exit. */
  Optional<ProcessHandle> handle();

  /** Ends it as far as it can by itself; false if the attempt's processes must still be killed. */
  boolean end();

  /** Its exit status, after its exit. */
  int status() throws AttemptException, InterruptedException;

  /** Takes the rest of the output after the end; false if a process still holds a pipe. */
  boolean drain(AttemptOutput output, Duration limit) throws IOException, InterruptedException;

  /** Throws if the output may be incomplete, after {@link #drain}. */
  default void requireWholeOutput(AttemptOutput output) throws AttemptException {}

  /** A child that ends with this JVM, which reads its pipes. */
  record Child(ProgramSlot.Parts slot, LimitedProcess limited) implements ProgramProcess {
    @Override
    public void begin(AttemptOutput output) throws IOException {
      // The pipes need their readers first, or the exit would close them.
      follow(output);
      limited.begin();
    }

    @Override
    public void follow(AttemptOutput output) {
      output.read(limited.process(), slot.threads());
    }

    @Override
    public boolean awaitExit(Duration time) throws InterruptedException {
      return limited.process().waitFor(time);
    }

    @Override
    public Optional<ProcessHandle> handle() {
      return Optional.of(limited.process()).filter(Process::isAlive).map(Process::toHandle);
    }

    @Override
    public boolean end() {
      return slot.sandbox() != null && !limited.process().isAlive();
    }

    @Override
    public int status() throws InterruptedException {
      return limited.process().waitFor();
    }

    @Override
    public boolean drain(AttemptOutput output, Duration limit) throws InterruptedException {
      return output.awaitEnd(limit);
    }
  }
}
