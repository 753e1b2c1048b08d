package io.mycelium.persistence.h2.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks whether the journal's disk has room, and describes the failure of a write. */
final class DiskSpace {
  private static final int PROBE_BYTES = 1 << 20;
  private static final String PROBE_FILE = "space.probe";
  private static final Pattern FULL =
      Pattern.compile("No space left|quota exceeded|File too large", Pattern.CASE_INSENSITIVE);

  private DiskSpace() {}

  /** Throws unless a file can be written. Free space alone says nothing of quotas and limits. */
  static void probe(Path directory) throws IOException {
    Path file = directory.resolve(PROBE_FILE);
    try {
      Files.write(file, new byte[PROBE_BYTES], StandardOpenOption.CREATE, StandardOpenOption.SYNC);
    } finally {
      Files.deleteIfExists(file);
    }
  }

  /** A message if the disk is full, even before a write of the journal has failed. */
  static Optional<String> exhausted(Path directory) {
    try {
      // Root may write although no space is usable.
      if (directory.toFile().getUsableSpace() < PROBE_BYTES) {
        probe(directory);
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(explain(directory, e));
    }
  }

  /** Why a write failed. */
  static String explain(Path directory, Throwable failure) {
    return shortage(directory, failure)
        .map(shortage -> shortage + "; the fleet continues by itself once the disk has free space")
        .orElse(
            "the journal in %s can't be written (%s); it is reopened as soon as it can be"
                .formatted(directory, cause(failure)));
  }

  /** The failure in words, if it is for lack of space. */
  static Optional<String> shortage(Path directory, Throwable failure) {
    // The system's message may be in another language.
    boolean full =
        FULL.matcher(cause(failure)).find()
            || (root(failure) instanceof IOException
                && directory.toFile().getUsableSpace() < PROBE_BYTES);
    return full
        ? Optional.of("no space for the journal in %s (%s)".formatted(directory, cause(failure)))
        : Optional.empty();
  }

  /** One line of the root cause: H2 goes on to quote the statement, which may hold a password. */
  private static String cause(Throwable failure) {
    return String.valueOf(root(failure).getMessage()).lines().findFirst().orElse("");
  }

  private static Throwable root(Throwable failure) {
    return failure.getCause() == null ? failure : root(failure.getCause());
  }
}
