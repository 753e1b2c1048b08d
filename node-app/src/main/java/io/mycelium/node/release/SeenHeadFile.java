package io.mycelium.node.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mycelium.actors.registry.SeenHead;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.release.TreeHead;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * This node's position in the release log, in a file of one line, {@code mycelium-releases 3 INDEX
 * ROOT INDEX ROOT WITNESSED}: the signed head, the used head, and a time in milliseconds since
 * 1970. The file is replaced atomically.
 */
final class SeenHeadFile implements SeenHead {
  private static final Pattern LINE =
      Pattern.compile(
          "mycelium-releases 3 ([0-9]{1,18}) ([0-9a-f]{64}) ([0-9]{1,18}) ([0-9a-f]{64})"
              + " ([0-9]{1,15})\n");

  // Format 2 has only one root, that of the signed head.
  private static final Pattern SECOND =
      Pattern.compile(
          "mycelium-releases 2 ([0-9]{1,18}) ([0-9a-f]{64}) ([0-9]{1,18}) ([0-9]{1,15})\n");

  private static final int MAX_BYTES = 256;

  private final Path file;
  private volatile Floor seen;

  private SeenHeadFile(Path file, Floor seen) {
    this.file = file;
    this.seen = seen;
  }

  /**
   * Reads the file; a node without one has seen nothing.
   *
   * @param empty the head of the empty log
   * @throws IllegalStateException if it can't be read, or is damaged
   */
  static SeenHeadFile open(Path file, TreeHead empty) {
    if (!Files.exists(file)) {
      return new SeenHeadFile(file, Floor.of(empty));
    }
    String text = text(file);
    Matcher line = LINE.matcher(text);
    Matcher second = SECOND.matcher(text);
    if (second.matches()) {
      TreeHead signed = head(second, 1);
      return new SeenHeadFile(
          file,
          new Floor(
              signed,
              second.group(1).equals(second.group(3)) ? signed : empty,
              Instant.ofEpochMilli(Long.parseLong(second.group(4)))));
    }
    if (!line.matches()) {
      throw new IllegalStateException(
          ("%s is corrupt: it records how far this node has read the release log. Delete it"
                  + " to trust the log as it is now")
              .formatted(file));
    }
    return new SeenHeadFile(
        file,
        new Floor(
            head(line, 1), head(line, 3), Instant.ofEpochMilli(Long.parseLong(line.group(5)))));
  }

  private static TreeHead head(Matcher line, int group) {
    return new TreeHead(Long.parseLong(line.group(group)), Digest.ofHex(line.group(group + 1)));
  }

  private static String text(Path file) {
    try {
      return Files.size(file) > MAX_BYTES ? "" : Files.readString(file, ISO_8859_1);
    } catch (IOException e) {
      throw new IllegalStateException("%s can't be read: %s".formatted(file, e), e);
    }
  }

  @Override
  public Floor floor() {
    return seen;
  }

  @Override
  public synchronized void keep(Floor further) throws IOException {
    Floor next = seen.and(further);
    if (next.equals(seen)) {
      return;
    }
    String line =
        "mycelium-releases 3 %d %s %d %s %d\n"
            .formatted(
                next.signed().lastIndex(),
                next.signed().root().hex(),
                next.used().lastIndex(),
                next.used().root().hex(),
                next.witnessed().toEpochMilli());
    DurableFile.replace(file, line.getBytes(US_ASCII));
    seen = next;
  }
}
