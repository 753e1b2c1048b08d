package io.mycelium.node.log;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.runtime.exec.TerminalLine;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the log of one attempt as up to eight segments. The first two stay, and the others rotate.
 * It uses no channel, because an interrupt of the task's thread would close that.
 */
final class LogWriter implements AttemptLogs.Log {
  /** A longer text becomes several lines. */
  static final int MAX_LINE_CHARACTERS = 16_384;

  private static final int SEGMENTS = 8;
  private static final int FIRST_SEGMENTS = 2;
  private static final int MIN_ROOM_SEGMENTS = 3;
  private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

  private final LogFolder folder;
  private final LeaseHolder attempt;
  private final long segmentBytes;
  private final InstantSource clock;
  private final List<Path> segments = new ArrayList<>();
  private @Nullable RandomAccessFile segment;
  private long writtenBytes;
  private long lines;
  private boolean warned;
  private boolean closed;
  private Optional<Path> finished = Optional.empty();

  /** The last line, if it could not be written. */
  private @Nullable LogLine unwritten;

  LogWriter(LogFolder folder, LeaseHolder attempt, long maxBytes, InstantSource clock) {
    this.folder = folder;
    this.attempt = attempt;
    this.segmentBytes = maxBytes / SEGMENTS;
    this.clock = clock;
  }

  /** Takes over the segments of an earlier process, and numbers new lines after its last. */
  synchronized void continueAfter(List<Path> earlier) throws IOException {
    for (Path path : earlier) {
      String stored = new String(Files.readAllBytes(path), StandardCharsets.UTF_8);
      if (!stored.isEmpty() && !stored.endsWith("\n")) {
        Files.writeString(path, "\n", StandardOpenOption.APPEND);
      }
      lines =
          stored
              .lines()
              .flatMap(line -> LogLine.decode(line).stream())
              .mapToLong(LogLine::number)
              .reduce(lines, Math::max);
      if (stored.isEmpty()) {
        Files.delete(path);
      } else {
        segments.add(path);
      }
    }
  }

  /**
   * The same, and fills the last segment, since each new one brings the log nearer to its limit.
   */
  synchronized void continueIn(List<Path> earlier) throws IOException {
    continueAfter(earlier);
    if (!segments.isEmpty()) {
      RandomAccessFile last = new RandomAccessFile(segments.getLast().toFile(), "rw");
      segment = last;
      writtenBytes = last.length();
      last.seek(writtenBytes);
    }
  }

  /** Stands for a log that an earlier process has finished. */
  synchronized void finishedAs(Path file) {
    closed = true;
    finished = Optional.of(file);
  }

  @Override
  public synchronized long lines() {
    return lines;
  }

  @Override
  public synchronized void append(String written) {
    String text = TerminalLine.shown(written);
    int from = 0;
    while (!closed) {
      int to = Math.min(text.length(), from + MAX_LINE_CHARACTERS);
      if (to < text.length() && Character.isLowSurrogate(text.charAt(to))) {
        to--;
      }
      lines++;
      write(new LogLine(lines, clock.millis(), text.substring(from, to), false));
      if (to == text.length()) {
        return;
      }
      from = to;
    }
  }

  private void write(LogLine line) {
    byte[] bytes = line.encoded();
    try {
      RandomAccessFile file = segment;
      if (file == null || writtenBytes + bytes.length > segmentBytes) {
        file = rotate(line.number());
      } else if (unwritten != null) {
        // The failed write may have left a part of its line.
        file.setLength(writtenBytes);
      }
      file.write(bytes);
      writtenBytes += bytes.length;
      unwritten = null;
    } catch (IOException e) {
      unwritten = line;
      if (!warned) {
        warned = true;
        LOG.warn("the log of {} loses lines: {}", attempt, e.toString());
      }
    }
  }

  private RandomAccessFile rotate(long firstLine) throws IOException {
    closeSegment();
    if (segments.size() == SEGMENTS) {
      Files.deleteIfExists(segments.remove(FIRST_SEGMENTS));
    }
    Path running =
        segments.isEmpty() ? folder.begin(attempt) : segments.getFirst().resolveSibling("");
    Path path = running.resolve("%019d".formatted(firstLine));
    RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
    segments.add(path);
    segment = file;
    writtenBytes = 0;
    return file;
  }

  private void closeSegment() throws IOException {
    try (RandomAccessFile file = segment) {
      segment = null;
      if (file != null && unwritten != null) {
        file.setLength(writtenBytes);
      }
    }
  }

  @Override
  public synchronized long roomBytes() {
    // A segment ends before the line that does not fit, and each part of a long line has a number.
    long usable = segmentBytes - segmentBytes / 128 - MAX_LINE_CHARACTERS;
    long rest = segment == null ? 0 : Math.max(0, usable - writtenBytes);
    return Math.max(MIN_ROOM_SEGMENTS * usable, (SEGMENTS - segments.size()) * usable + rest);
  }

  @Override
  public synchronized void attach(Path stdout) {
    if (!closed) {
      folder.stdouts().add(attempt, stdout);
    }
  }

  @Override
  public synchronized boolean isEmpty() {
    return lines == 0;
  }

  @Override
  public synchronized Optional<Path> close() {
    if (!closed && lines > 0) {
      if (unwritten != null) {
        write(unwritten);
      }
      try {
        closeSegment();
      } catch (IOException e) {
        LOG.warn("the log of {} may lack its end: {}", attempt, e.toString());
      }
      finished = folder.end(attempt);
    }
    closed = true;
    folder.closed(attempt, this);
    return finished;
  }
}
