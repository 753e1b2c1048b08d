package io.mycelium.runtime.process.host;

import io.mycelium.runtime.FailureText;
import io.mycelium.runtime.TerminalEscapes;
import io.mycelium.runtime.confinement.ProcessTree;
import io.mycelium.runtime.mask.SecretMask;
import io.mycelium.runtime.supervisor.LineSplitter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The process of a slot, with its descendants and its output. */
final class ChildProcess {
  private static final int BUFFER_BYTES = 4096;
  private static final int SIGNALS = 128;

  /** How long to wait for the remaining output once all its processes have ended. */
  private static final Duration LAST_WORDS = Duration.ofMillis(500);

  private final Process process;
  private final ProcessTree tree;
  private final Duration killLimit;
  private final CompletableFuture<Void> printed = new CompletableFuture<>();
  private final CompletableFuture<List<Long>> ended;
  private volatile String lastLine = "";

  private ChildProcess(Process process, String mark, Duration killLimit) {
    this.process = process;
    this.tree = ProcessTree.of(mark);
    this.killLimit = killLimit;
    this.ended =
        process
            .onExit()
            .thenCompose(gone -> tree.end(Optional.of(process.toHandle()), killLimit))
            .thenCombine(
                printed.completeOnTimeout(
                    null, killLimit.plus(LAST_WORDS).toMillis(), TimeUnit.MILLISECONDS),
                (left, done) -> left);
  }

  /**
   * Starts a process.
   *
   * @param lines receives its output, line by line
   */
  static ChildProcess start(
      List<String> command,
      Path folder,
      String mark,
      Duration killLimit,
      Supplier<SecretMask> mask,
      Consumer<String> lines)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
    ChildCommand.reduce(builder.environment(), mark);
    Process process = builder.start();
    ChildProcess child = new ChildProcess(process, mark, killLimit);
    // A read of a pipe would hold the carrier of a virtual thread.
    Thread reader =
        Thread.ofPlatform()
            .daemon()
            .name("output of process " + process.pid())
            .unstarted(() -> child.print(process.getInputStream(), mask, lines));
    reader.start();
    return child;
  }

  private void print(InputStream from, Supplier<SecretMask> mask, Consumer<String> lines) {
    LineSplitter splitter = new LineSplitter(mask, line -> print(mask.get().apply(line), lines));
    byte[] some = new byte[BUFFER_BYTES];
    try (from) {
      for (int count = from.read(some); count >= 0; count = from.read(some)) {
        splitter.add(some, count);
      }
    } catch (IOException _) {
      // The pipe was closed with the process.
    } finally {
      splitter.finish();
      printed.complete(null);
    }
  }

  private void print(String line, Consumer<String> lines) {
    String clean = TerminalEscapes.without(line).replaceAll("[\\p{Cntrl}]", " ").strip();
    if (!clean.isEmpty()) {
      lastLine = FailureText.cut(clean);
      lines.accept(clean);
    }
  }

  long pid() {
    return process.pid();
  }

  /** Completes when the process has ended, whatever it has left behind. */
  CompletableFuture<Process> exit() {
    return process.onExit();
  }

  /** Completes when no process of the tree runs any more, with the ids of any that survived. */
  CompletableFuture<List<Long>> ended() {
    return ended;
  }

  /** Kills the process and its descendants. */
  void kill() {
    if (!ended.isDone()) {
      var _ = tree.end(Optional.of(process.toHandle()), killLimit);
    }
  }

  /** Kills the process unless it ends by itself within the grace period. */
  void killAfter(Duration grace) {
    CompletableFuture.delayedExecutor(grace.toMillis(), TimeUnit.MILLISECONDS).execute(this::kill);
  }

  /** The current memory of the process and its descendants. */
  long memoryBytes() {
    return process.isAlive() ? ProcessTree.memoryBytes(process.toHandle()) : 0;
  }

  /** Describes how the process ended; valid only after its end. */
  String howItEnded() {
    int code = process.exitValue();
    String how = "its process ended with " + code;
    if (code > SIGNALS) {
      how += " (signal %d)".formatted(code - SIGNALS);
    }
    return lastLine.isEmpty() ? how : how + "; its last output: " + lastLine;
  }
}
