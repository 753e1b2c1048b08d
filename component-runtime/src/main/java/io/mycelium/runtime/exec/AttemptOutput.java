package io.mycelium.runtime.exec;

import io.mycelium.runtime.TaskInvocation;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a program's standard error into its log, and its standard output into a file or the log.
 */
final class AttemptOutput {
  /** Longer lines are split. */
  static final int MAX_LINE_LENGTH = 16_384;

  /** The size of the largest file that the fleet stores. */
  private static final long MAX_STDOUT_BYTES = 10L << 30;

  private final StdoutFile stdout;
  private final boolean logsStdout;
  private final long maxBytes;
  private final Consumer<String> log;
  private final AtomicReference<String> lastError = new AtomicReference<>("");
  private final AtomicReference<String> lastPrinted = new AtomicReference<>("");
  private final CompletableFuture<Void> done;
  private volatile @Nullable AttemptException failure;

  /**
   * Starts to read.
   *
   * @param threads platform threads, because a read of a pipe would block a carrier
   */
  AttemptOutput(Process process, TaskInvocation attempt, long maxBytes, Executor threads) {
    this.stdout = new StdoutFile(attempt.folders().root());
    // A logged line may become the reason of a failure, and a check's may show a secret.
    this.logsStdout = attempt.standing() && !attempt.isCheck();
    this.maxBytes = Math.min(maxBytes, MAX_STDOUT_BYTES);
    this.log = attempt.listener()::log;
    Consumer<InputStream> printed =
        logsStdout ? from -> readLog(from, lastPrinted) : this::readResult;
    this.done =
        CompletableFuture.allOf(
            read(process.getInputStream(), printed, threads),
            read(process.getErrorStream(), from -> readLog(from, lastError), threads));
  }

  private static CompletableFuture<Void> read(
      InputStream pipe, Consumer<InputStream> reader, Executor threads) {
    CompletableFuture<Void> locked = new CompletableFuture<>();
    CompletableFuture<Void> done =
        CompletableFuture.runAsync(
            () -> {
              // The JDK closes the pipe under this lock when the process exits, although the
              // program's other processes may still write to it.
              synchronized (pipe) {
                locked.complete(null);
                reader.accept(pipe);
              }
            },
            threads);
    locked.join();
    return done;
  }

  private void readResult(InputStream from) {
    byte[] buffer = new byte[16 << 10];
    try (from;
        OutputStream to = Files.newOutputStream(stdout.path())) {
      long total = 0;
      for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
        total += count;
        if (total > maxBytes) {
          failure =
              new AttemptException(
                  AttemptLimits.DISK,
                  "the standard output exceeds %s: write less, or use files in $MYCELIUM_OUTPUTS"
                      .formatted(ProgramSettings.mebibytes(maxBytes)));
          return;
        }
        to.write(buffer, 0, count);
      }
    } catch (IOException e) {
      failure =
          new AttemptException(
              AttemptLimits.DISK,
              "the standard output can't be stored (%s): free disk space on the node"
                  .formatted(e.getMessage()));
    }
  }

  private void readLog(InputStream from, AtomicReference<String> last) {
    StringBuilder line = new StringBuilder();
    char[] buffer = new char[1024];
    try (Reader text = new InputStreamReader(from, StandardCharsets.UTF_8)) {
      for (int count = text.read(buffer); count >= 0; count = text.read(buffer)) {
        for (int i = 0; i < count; i++) {
          char next = buffer[i];
          int width = Character.isHighSurrogate(next) ? 2 : 1;
          if (next == '\n' || line.length() + width > MAX_LINE_LENGTH) {
            flush(line, last);
          }
          if (next != '\n') {
            line.append(next);
          }
        }
      }
    } catch (IOException e) {
      line.append("(the rest of the output can't be read: %s)".formatted(e.getMessage()));
    }
    if (!line.isEmpty()) {
      flush(line, last);
    }
  }

  private void flush(StringBuilder line, AtomicReference<String> last) {
    String text = TerminalLine.shown(line.toString());
    line.setLength(0);
    if (!text.isBlank()) {
      last.set(text);
    }
    log.accept(text);
  }

  /** Throws if the standard output could not be kept. */
  void check() throws AttemptException {
    AttemptException failed = failure;
    if (failed != null) {
      throw failed;
    }
  }

  /** Waits for the end of both pipes; false if a process still holds one after the limit. */
  boolean awaitEnd(Duration limit) throws InterruptedException {
    try {
      done.get(limit.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  /** The last logged line that is not blank, from standard error if that has one; or empty. */
  String lastLine() {
    return lastError.get().isEmpty() ? lastPrinted.get() : lastError.get();
  }

  /** The result of a program that has succeeded. */
  byte[] result() throws AttemptException, IOException {
    return logsStdout ? new byte[0] : stdout.result();
  }
}
