package io.mycelium.node.log;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads one page of a log from its files, in bounded memory and time. */
public final class LogReader {
  private static final int MAX_PAGE_LINES = 5_000;

  /** With JSON's escapes, a page still fits into a message between nodes. */
  private static final int MAX_PAGE_CHARACTERS = 200_000;

  private static final int MAX_SCANNED_CHARACTERS = 4 << 20;

  /** A binary search ends when the line is within this many bytes. */
  private static final int NEAR_BYTES = 8 << 10;

  /**
   * Selects the lines to read.
   *
   * @param after only lines with a higher number
   * @param tail only this many of the last lines; negative for all
   * @param sinceMs only lines of this time or later
   * @param text only lines that contain it; unless it is empty, there are no notices
   */
  public record Filter(long after, long tail, long sinceMs, String text) {}

  /**
   * A part of a log.
   *
   * @param next the number to read after for the next page
   * @param more whether the page ended before the log did
   */
  public record Page(List<LogLine> lines, long next, boolean more) {}

  private final Filter filter;
  private final List<LogLine> lines = new ArrayList<>();
  private long next;
  private int characters;
  private int scanned;
  private boolean more;

  private LogReader(Filter filter) {
    this.filter = filter;
    this.next = filter.after();
  }

  /** Reads the files of one log, oldest first. One that is gone counts as missing lines. */
  public static Page read(List<Path> files, Filter filter) {
    LogReader reader = new LogReader(filter);
    if (filter.tail() >= 0) {
      reader.next = Math.max(filter.after(), lastNumber(files) - filter.tail());
    }
    for (Path file : files) {
      if (!reader.more) {
        scan(file, reader.next, reader::take);
      }
    }
    return new Page(reader.lines, reader.next, reader.more);
  }

  private static long lastNumber(List<Path> files) {
    AtomicLong last = new AtomicLong();
    for (Path file : files) {
      scan(
          file,
          Long.MAX_VALUE,
          line -> {
            last.set(line.number());
            return true;
          });
    }
    return last.get();
  }

  private boolean take(LogLine line) {
    if (line.number() <= next) {
      return true;
    }
    more =
        lines.size() >= MAX_PAGE_LINES
            || characters >= MAX_PAGE_CHARACTERS
            || scanned >= MAX_SCANNED_CHARACTERS;
    if (more) {
      return false;
    }
    if (line.timeMs() >= filter.sinceMs() && line.text().contains(filter.text())) {
      if (line.number() > next + 1 && filter.text().isEmpty()) {
        lines.add(line.missingAfter(next));
      }
      lines.add(line);
      characters += line.text().length();
    }
    // The number and the time cost as much as some text.
    scanned += line.text().length() + 32;
    next = line.number();
    return true;
  }

  /** Passes on the lines from shortly before the one after {@code after}. */
  private static void scan(Path file, long after, Predicate<LogLine> goOn) {
    try (FileChannel channel = FileChannel.open(file)) {
      InputStream in = from(channel, positionBefore(channel, after));
      for (String stored = line(in); stored != null; stored = line(in)) {
        if (!LogLine.decode(stored).map(goOn::test).orElse(true)) {
          return;
        }
      }
    } catch (NoSuchFileException rotated) {
      return;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long positionBefore(FileChannel channel, long after) throws IOException {
    long low = 0;
    long high = channel.size();
    while (high - low > NEAR_BYTES) {
      long middle = (low + high) / 2;
      Optional<LogLine> found =
          Optional.ofNullable(line(from(channel, middle))).flatMap(LogLine::decode);
      if (found.isPresent() && found.get().number() <= after) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** The content from the file's start, or from the first line that begins after a position. */
  private static InputStream from(FileChannel channel, long position) throws IOException {
    InputStream in = new BufferedInputStream(Channels.newInputStream(channel.position(position)));
    if (position > 0) {
      var _ = line(in);
    }
    return in;
  }

  /** The next line; null at the end, and for a last line that is not complete. */
  private static @Nullable String line(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        return null;
      }
      line.write(next);
    }
    return line.toString(StandardCharsets.UTF_8);
  }
}
