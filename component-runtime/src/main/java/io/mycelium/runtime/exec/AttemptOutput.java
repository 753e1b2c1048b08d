package io.mycelium.runtime.exec;

import io.mycelium.distribution.FullDisk;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.mask.SecretMask;
import io.mycelium.runtime.supervisor.LineSplitter;
import io.mycelium.runtime.supervisor.LogSpool;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a program's standard error into its log, and its standard output into a file or the log.
 * Logged lines are masked.
 */
final class AttemptOutput {
  private static final int MAX_LAST_LINES = 5;

  private final StdoutFile stdout;
  private final boolean logsStdout;
  private final long maxBytes;
  private final SecretMask mask;
  private final Consumer<String> log;
  private final Deque<String> lastError = new ConcurrentLinkedDeque<>();
  private final Deque<String> lastPrinted = new ConcurrentLinkedDeque<>();
  private CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
  private volatile @Nullable AttemptException failure;

  AttemptOutput(AttemptSpec attempt, SecretMask mask, long maxBytes) {
    this.mask = mask;
    this.stdout = new StdoutFile(attempt.folders().root());
    // A logged line may become the reason of a failure, and a check's may show a secret.
    this.logsStdout = attempt.options().standing() && !attempt.isCheck();
    this.maxBytes = Math.min(maxBytes, StoredFile.MAX_BYTES);
    this.log = attempt.listener()::log;
  }

  /**
   * Starts to read the pipes.
   *
   * @param threads platform threads, because a read of a pipe would block a carrier
   */
  void read(Process process, Executor threads) {
    done =
        CompletableFuture.allOf(
            read(process.getInputStream(), this::readPrinted, threads),
            read(process.getErrorStream(), from -> readLog(from, lastError), threads));
  }

  /** Reads the bytes that wait in the pipes, to which nobody writes now, and leaves those open. */
  void readWaiting(Process process) throws IOException {
    readPrinted(waiting(process.getInputStream()));
    readLog(waiting(process.getErrorStream()), lastError);
  }

  private static InputStream waiting(InputStream pipe) throws IOException {
    // The JDK replaces the pipe under this lock when the process exits.
    synchronized (pipe) {
      return new ByteArrayInputStream(pipe.readNBytes(pipe.available()));
    }
  }

  private void readPrinted(InputStream from) {
    if (logsStdout) {
      readLog(from, lastPrinted);
    } else {
      readResult(from);
    }
  }

  /** Opens the files into which a supervisor copies the pipes instead. */
  List<LogSpool> spools(LongSupplier loggedLines) throws IOException {
    return List.of(
        spool(LogSpool.STDOUT, loggedLines, lastPrinted),
        spool(LogSpool.STDERR, loggedLines, lastError));
  }

  private LogSpool spool(String stream, LongSupplier loggedLines, Deque<String> last)
      throws IOException {
    LogSpool spool =
        LogSpool.open(stdout.attemptFolder(), stream, loggedLines, mask, line -> log(line, last));
    spool.readLogged(line -> remember(TerminalLine.masked(line, mask), last));
    return spool;
  }

  /** The limit of the standard output's file; 0 if that output is logged. */
  long maxStdoutBytes() {
    return logsStdout ? 0 : maxBytes;
  }

  /** The failure of a program whose supervisor could not write all output. */
  AttemptException unstored() {
    return stdout.sizeBytes() >= maxBytes ? tooLarge() : unstored("a write has failed");
  }

  static AttemptException unstored(IOException failure) {
    return FullDisk.explain(failure)
        .map(
            why ->
                new AttemptException(
                    AttemptLimits.DISK, "the standard output can't be stored: " + why))
        .orElseGet(() -> unstored(failure.getMessage()));
  }

  private static AttemptException unstored(@Nullable String why) {
    return new AttemptException(
        AttemptLimits.DISK,
        "the standard output can't be stored (%s): free disk space on the node".formatted(why));
  }

  private AttemptException tooLarge() {
    return new AttemptException(
        AttemptLimits.DISK,
        "the standard output exceeds %s: write less, or raise mycelium.programs.max-disk"
            .formatted(ProgramSettings.mebibytes(maxBytes)));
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
          failure = tooLarge();
          return;
        }
        to.write(buffer, 0, count);
      }
    } catch (IOException e) {
      failure = unstored(e);
    }
  }

  private void readLog(InputStream from, Deque<String> last) {
    LineSplitter lines = new LineSplitter(() -> mask, line -> log(line, last));
    byte[] buffer = new byte[8 << 10];
    try (from) {
      for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
        lines.add(buffer, count);
      }
      lines.finish();
    } catch (IOException e) {
      lines.finish();
      log("(the rest of the output can't be read: %s)".formatted(e.getMessage()), last);
    }
  }

  private void log(String line, Deque<String> last) {
    String text = TerminalLine.masked(line, mask);
    remember(text, last);
    log.accept(text);
  }

  private static void remember(String text, Deque<String> last) {
    if (!text.isBlank()) {
      last.add(text);
      if (last.size() > MAX_LAST_LINES) {
        last.removeFirst();
      }
    }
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

  /** The last logged lines that are not blank, from standard error if that has any. */
  List<String> lastLines() {
    return List.copyOf(lastError.isEmpty() ? lastPrinted : lastError);
  }

  /** The outcome of a program that has exited with 0. */
  TaskOutcome outcome() throws AttemptException, IOException {
    // Viewers can read a result for ever, and a masked one would be wrong.
    if (!logsStdout && stdout.hasSecrets(mask)) {
      return new AttemptException(
              "invalid-result",
              "the standard output has a secret or a part of one (*** in the log), so it can't be the result: print it to the log with >&2, or write it to a file in $MYCELIUM_OUTPUTS if others may read the value")
          .outcome();
    }
    return new TaskOutcome.Succeeded(logsStdout ? new byte[0] : stdout.result());
  }
}
