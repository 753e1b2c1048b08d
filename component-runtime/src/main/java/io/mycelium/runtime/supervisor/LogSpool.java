package io.mycelium.runtime.supervisor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.runtime.confinement.ProcFile;
import io.mycelium.runtime.mask.SecretMask;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Moves the lines of one stream from the watcher's numbered files into the attempt's log, each
 * exactly once, wherever a JVM dies. Before it logs a block, it stores its position with the length
 * of the log; a later JVM skips as many lines as the log has gained since.
 *
 * <p>INVARIANT: one thread writes the log. No channel is used, which an interrupt would close.
 */
public final class LogSpool {
  /** The name of the standard output's stream. */
  public static final String STDOUT = "stdout";

  /** The name of the standard error's stream. */
  public static final String STDERR = "stderr";

  static final String FOLDER = "log";

  private static final int BLOCK_BYTES = 32 << 10;
  private static final long BETWEEN_BLOCKS = -1;
  private static final Pattern POSITION =
      Pattern.compile("\\d+ (\\d{1,18}) (\\d{1,18}) (-1|\\d{1,18})\n");

  private record Position(long file, long offset) {}

  private final Path positionFile;
  private final LongSupplier loggedLines;
  private final SecretMask mask;
  private final LineSplitter splitter;
  private Position next = new Position(0, 0);
  private Position lineStart = next;
  private long skippedLines;

  private LogSpool(
      Path positionFile, LongSupplier loggedLines, SecretMask mask, Consumer<String> log) {
    this.mask = mask;
    this.positionFile = positionFile;
    this.loggedLines = loggedLines;
    this.splitter =
        new LineSplitter(
            () -> mask,
            line -> {
              if (skippedLines > 0) {
                skippedLines--;
              } else {
                log.accept(line);
              }
            });
  }

  static void create(Path attempt) throws IOException {
    Path folder = Files.createDirectory(attempt.resolve(FOLDER));
    for (String stream : List.of(STDOUT, STDERR)) {
      Files.writeString(folder.resolve(stream), "0 0 0 -1\n");
    }
  }

  /** Whether a watcher was started in this attempt's folder. */
  public static boolean isIn(Path attempt) {
    return Files.isDirectory(attempt.resolve(FOLDER));
  }

  /**
   * Continues a stream where the last JVM has stopped. Open both before anything else is logged.
   *
   * @param mask the one that the receiver applies to the lines
   */
  public static LogSpool open(
      Path attempt, String stream, LongSupplier loggedLines, SecretMask mask, Consumer<String> log)
      throws IOException {
    LogSpool spool = new LogSpool(attempt.resolve(FOLDER, stream), loggedLines, mask, log);
    spool.recover();
    return spool;
  }

  private void recover() throws IOException {
    Matcher stored = POSITION.matcher(ProcFile.read(positionFile));
    if (!stored.lookingAt()) {
      return;
    }
    next = new Position(Long.parseLong(stored.group(1)), Long.parseLong(stored.group(2)));
    lineStart = next;
    long linesBefore = Long.parseLong(stored.group(3));
    if (linesBefore == BETWEEN_BLOCKS) {
      return;
    }
    skippedLines = Math.max(0, loggedLines.getAsLong() - linesBefore);
    while (skippedLines > 0) {
      if (!pump()) {
        finish();
        skippedLines = 0;
      }
    }
    save(BETWEEN_BLOCKS);
  }

  /** Logs the lines of one more block; false if there is none yet. */
  public boolean pump() throws IOException {
    // In this order: a file is complete once its successor has content.
    if (file(next.file() + 1).length() > 0 && file(next.file()).length() <= next.offset()) {
      next = new Position(next.file() + 1, 0);
    }
    byte[] block = read(next, file(next.file()).length());
    if (block.length == 0) {
      return false;
    }
    next = new Position(next.file(), next.offset() + block.length);
    log(() -> splitter.add(block, block.length));
    return true;
  }

  private byte[] read(Position from, long endOffset) throws IOException {
    byte[] block = new byte[Math.clamp(endOffset - from.offset(), 0, BLOCK_BYTES)];
    if (block.length > 0) {
      try (RandomAccessFile file = new RandomAccessFile(file(from.file()), "r")) {
        file.seek(from.offset());
        file.readFully(block);
      }
    }
    return block;
  }

  /** Passes on the latest lines that are logged already. */
  public void readLogged(Consumer<String> lines) throws IOException {
    long end = lineStart.offset();
    Position from = new Position(lineStart.file(), Math.max(0, end - BLOCK_BYTES));
    byte[] block = read(from, end);
    List<String> latest = new ArrayList<>();
    LineSplitter again = new LineSplitter(() -> mask, latest::add);
    again.add(block, block.length);
    again.finish();
    // The first line may lack its beginning, and with it that of a secret.
    boolean mayShowSecret = !mask.isEmpty() && !from.equals(new Position(0, 0));
    latest.stream().skip(mayShowSecret ? 1 : 0).forEach(lines);
  }

  /** Logs all the rest, once the watcher has exited. */
  public void finish() throws IOException {
    boolean hasMore = true;
    while (hasMore) {
      hasMore = pump();
    }
    if (splitter.pendingBytes() > 0) {
      log(splitter::finish);
    }
  }

  private void log(Runnable step) throws IOException {
    save(loggedLines.getAsLong() - skippedLines);
    step.run();
    long oldest = lineStart.file();
    long file = next.file();
    long offset = next.offset() - splitter.pendingBytes();
    while (offset < 0 && file > oldest) {
      offset += file(--file).length();
    }
    lineStart = new Position(file, offset);
    save(skippedLines > 0 ? loggedLines.getAsLong() - skippedLines : BETWEEN_BLOCKS);
    for (long number = oldest; number < lineStart.file(); number++) {
      Files.deleteIfExists(file(number).toPath());
    }
  }

  private void save(long linesBefore) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(positionFile.toFile(), "rw")) {
      file.write(
          (next.file()
                  + " "
                  + lineStart.file()
                  + " "
                  + lineStart.offset()
                  + " "
                  + linesBefore
                  + "\n")
              .getBytes(UTF_8));
    }
  }

  private File file(long number) {
    return new File(positionFile + "." + number);
  }
}
