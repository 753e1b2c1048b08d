package io.mycelium.runtime.exec;

import io.mycelium.distribution.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * An item in a {@link SharedSandbox}. The output of a short item waits in the sandbox's pipes. An
 * item that runs for longer, fills a pipe or writes to its image becomes the sandbox's last, and is
 * an ordinary program from then on. Only the attempt's thread uses this.
 */
final class SharedProcess implements ProgramProcess {
  private final SharedSandbox sandbox;
  private final String command;
  private final ProgramProcess ordinary;
  private final ProgramFolders folders;
  private final Deadline youth = Deadline.after(SupervisedProcess.YOUNG);
  private CompletableFuture<OptionalInt> reported = new CompletableFuture<>();
  private @Nullable AttemptOutput output;

  /** Present once the item has ended and left the sandbox idle. */
  private OptionalInt status = OptionalInt.empty();

  private boolean isLast;

  /** {@code ordinary} is the whole sandbox as the process of this item. */
  SharedProcess(
      SharedSandbox sandbox, String command, ProgramProcess ordinary, ProgramFolders folders) {
    this.folders = folders;
    this.sandbox = sandbox;
    this.command = command;
    this.ordinary = ordinary;
  }

  /** Whether it has ended and left the sandbox idle. */
  boolean isOver() {
    return status.isPresent();
  }

  @Override
  public void begin(AttemptOutput to) {
    follow(to);
    reported = sandbox.send(command);
  }

  @Override
  public void follow(AttemptOutput to) {
    output = to;
  }

  @Override
  public boolean awaitExit(Duration time) throws AttemptException, InterruptedException {
    Deadline end = Deadline.after(time);
    while (!isLast) {
      status = awaitStatus();
      if (isOver() && sandbox.hasChangedImage(folders)) {
        // The status may come from a program that the item has planted, and so proves nothing.
        status = OptionalInt.empty();
        becomeLast();
      } else if (isOver()) {
        return true;
      } else if (youth.isOver() || !sandbox.process().isAlive() || hasFullPipe()) {
        becomeLast();
      } else if (end.isOver()) {
        return false;
      }
    }
    return ordinary.awaitExit(time);
  }

  private OptionalInt awaitStatus() throws InterruptedException {
    try {
      return reported.get(SupervisedProcess.YOUNG_POLL.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | ExecutionException _) {
      return OptionalInt.empty();
    }
  }

  private boolean hasFullPipe() throws AttemptException {
    try {
      return SupervisedProcess.hasFullPipe(sandbox.process());
    } catch (IOException e) {
      throw AttemptOutput.unstored(e);
    }
  }

  private void becomeLast() {
    isLast = true;
    sandbox.retire();
    ordinary.follow(Objects.requireNonNull(output));
  }

  @Override
  public Optional<ProcessHandle> handle() {
    return isOver() ? Optional.empty() : ordinary.handle();
  }

  @Override
  public boolean end() {
    if (!isOver() && !isLast && output != null) {
      becomeLast();
    }
    return isOver() || ordinary.end();
  }

  @Override
  public int status() throws AttemptException, InterruptedException {
    return isOver() ? status.getAsInt() : ordinary.status();
  }

  @Override
  public boolean drain(AttemptOutput to, Duration limit) throws IOException, InterruptedException {
    if (!isOver()) {
      return ordinary.drain(to, limit);
    }
    to.readWaiting(sandbox.process());
    return true;
  }

  @Override
  public void requireWholeOutput(AttemptOutput to) throws AttemptException {
    if (!isOver()) {
      ordinary.requireWholeOutput(to);
    }
  }
}
