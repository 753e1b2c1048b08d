package io.mycelium.cli.task;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;

import io.mycelium.cli.output.Refusals;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The file in an output folder that lists what fetches have put there. The Python client shares it.
 *
 * <p>A line has a digest, two spaces and a path from the folder; a path's last line counts.
 * INVARIANT: a digest is added only after a fetch has written that file.
 */
record FetchRecord(Path folder) {
  static final String NAME = ".mycelium-fetched";

  /** Stands for the digest of an output that was there already, and so may be the user's file. */
  static final String FOUND = "-";

  private static final Pattern LINE = Pattern.compile("([0-9a-f]{64}|-)  ([^\\\\\\p{Cntrl}]+)");

  /** Refuses an output or an item that would pass for a record. */
  static void requireOtherName(String path) {
    if (Arrays.stream(path.split("/", -1)).anyMatch(NAME::equalsIgnoreCase)) {
      throw new RefusedException(
          "'%s' can't be stored, since the name %s is reserved; let the program leave it out"
              .formatted(path, NAME));
    }
  }

  /** The digests by path. Lines that are torn, or lead out of the folder, are left out. */
  SortedMap<String, String> read() {
    SortedMap<String, String> digests = new TreeMap<>();
    text()
        .lines()
        .map(LINE::matcher)
        .filter(Matcher::matches)
        .filter(line -> isBelow(line.group(2)))
        .forEach(line -> digests.put(line.group(2), line.group(1)));
    return digests;
  }

  private static boolean isBelow(String path) {
    return Arrays.stream(path.split("/", -1))
        .noneMatch(part -> part.isEmpty() || part.equals(".") || part.equals(".."));
  }

  private String text() {
    if (!Files.exists(file(), NOFOLLOW_LINKS)) {
      return "";
    }
    if (!Files.isRegularFile(file(), NOFOLLOW_LINKS)) {
      throw new RefusedException(
          "%s is not a regular file; move it, or give another --output-dir".formatted(file()));
    }
    try (InputStream in = Files.newInputStream(file(), NOFOLLOW_LINKS)) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw Refusals.cannotBe("read", file(), e);
    }
  }

  /** Adds a file at once, so that a fetch which is interrupted leaves it listed. */
  synchronized void add(Path written, String digest) {
    String line = line(folder.relativize(written).toString(), digest);
    try {
      Files.writeString(file(), line, CREATE, APPEND, NOFOLLOW_LINKS);
    } catch (IOException e) {
      throw Refusals.cannotBe("written", file(), e);
    }
  }

  /** Replaces the lines. They are sorted, so that equal results make equal folders. */
  void write(SortedMap<String, String> digests) {
    String text =
        digests.entrySet().stream()
            .map(each -> line(each.getKey(), each.getValue()))
            .collect(Collectors.joining());
    try {
      if (text.isEmpty()) {
        Files.deleteIfExists(file());
      } else if (!text.equals(text())) {
        AtomicFile.replaceShared(file(), draft -> Files.writeString(draft, text, CREATE_NEW));
      }
    } catch (IOException e) {
      throw Refusals.cannotBe("written", file(), e);
    }
  }

  private static String line(String path, String digest) {
    return digest + "  " + path + "\n";
  }

  private Path file() {
    return folder.resolve(NAME);
  }
}
