package io.mycelium.cli.exec;

import io.mycelium.distribution.Digest;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.stream.Stream;

/** A digest of the lines that were printed from a log, to compare with the exact output. */
final class LivePrint {
  private final MessageDigest ended = Digest.sha256();

  /** The same without the last line's end, which a log does not record. */
  private final MessageDigest unended = Digest.sha256();

  private boolean isEmpty = true;

  void add(String line) {
    ended.update((line + "\n").getBytes(StandardCharsets.UTF_8));
    unended.update((isEmpty ? line : "\n" + line).getBytes(StandardCharsets.UTF_8));
    isEmpty = false;
  }

  boolean isEmpty() {
    return isEmpty;
  }

  /** Whether the lines are the content with this SHA-256. May be asked once. */
  boolean has(String digest) {
    return Stream.of(ended, unended)
        .anyMatch(each -> Digest.ofRaw(each.digest()).hex().equals(digest));
  }
}
