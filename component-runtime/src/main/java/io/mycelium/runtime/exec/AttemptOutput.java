package io.mycelium.runtime.exec;

import io.mycelium.api.TaskContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads a program's standard output as its result, and its standard error as its log. */
final class AttemptOutput {
  /** The name of the output file for a standard output that is too large for a result. */
  static final String STDOUT = "stdout";

  /** Longer lines are split. */
  static final int MAX_LINE_LENGTH = 16_384;

  /** The size of the largest file that the fleet stores. */
  private static final long MAX_STDOUT_BYTES = 10L << 30;

  private final Path overflow;
  private final long maxBytes;
  private final CompletableFuture<Void> done;
  private volatile byte[] result = new byte[0];
  private volatile String lastLine = "";
  private volatile @Nullable AttemptException failure;

  /**
   * Starts to read.
   *
   * @param overflow where a large standard output is written; the program can't reach it
   * @param threads platform threads, because a read of a pipe would block a carrier
   */
  AttemptOutput(
      Process process, Path overflow, long maxBytes, Consumer<String> log, Executor threads) {
    this.overflow = overflow;
    this.maxBytes = Math.min(maxBytes, MAX_STDOUT_BYTES);
    this.done =
        CompletableFuture.allOf(
            CompletableFuture.runAsync(() -> readResult(process.getInputStream()), threads),
            CompletableFuture.runAsync(() -> readLog(process.getErrorStream(), log), threads));
  }

  private void readResult(InputStream from) {
    try (from) {
      byte[] start = from.readNBytes(TaskContext.MAX_RESULT_BYTES + 1);
      if (start.length <= TaskContext.MAX_RESULT_BYTES) {
        result = start;
      } else {
        writeOverflow(start, from);
      }
    } catch (IOException e) {
      failure =
          new AttemptException(
              AttemptLimits.DISK,
              "the standard output can't be stored (%s): free disk space on the node"
                  .formatted(e.getMessage()));
    }
  }

  private void writeOverflow(byte[] buffer, InputStream from) throws IOException {
    try (OutputStream to = Files.newOutputStream(overflow)) {
      long total = 0;
      for (int count = buffer.length; count >= 0; count = from.read(buffer)) {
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
    }
  }

  private void readLog(InputStream from, Consumer<String> log) {
    StringBuilder line = new StringBuilder();
    char[] buffer = new char[1024];
    try (Reader text = new InputStreamReader(from, StandardCharsets.UTF_8)) {
      for (int count = text.read(buffer); count >= 0; count = text.read(buffer)) {
        for (int i = 0; i < count; i++) {
          char next = buffer[i];
          int width = Character.isHighSurrogate(next) ? 2 : 1;
          if (next == '\n' || line.length() + width > MAX_LINE_LENGTH) {
            flush(line, log);
          }
          if (next != '\n') {
            line.append(next);
          }
        }
      }
    } catch (IOException e) {
      line.append("(the rest of the standard error can't be read: %s)".formatted(e.getMessage()));
    }
    if (!line.isEmpty()) {
      flush(line, log);
    }
  }

  private void flush(StringBuilder line, Consumer<String> log) {
    String text = TerminalLine.shown(line.toString());
    line.setLength(0);
    if (!text.isBlank()) {
      lastLine = text;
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

  /** The last line of the log that is not blank; empty if there is none. */
  String lastLine() {
    return lastLine;
  }

  /** The result. A standard output that is too large for it is moved to the outputs instead. */
  byte[] result(Path outputs) throws AttemptException, IOException {
    if (Files.exists(overflow)) {
      if (Files.exists(outputs.resolve(STDOUT), LinkOption.NOFOLLOW_LINKS)) {
        throw new AttemptException(
            "invalid-result",
            ("the standard output exceeds %d bytes and needs the name '%s', which an output file"
                    + " has: rename that file")
                .formatted(TaskContext.MAX_RESULT_BYTES, STDOUT));
      }
      Files.move(overflow, outputs.resolve(STDOUT));
    }
    return result;
  }
}
