package io.mycelium.cli.exec;

import io.mycelium.cli.base.RegistryOptions;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.routes.FilesApi;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Remembers the digests of large local files, so that an unchanged one is not read again. A fault
 * of the cache costs only that reading.
 *
 * @param folder has one entry for each path
 */
record DigestCache(Optional<Path> folder, InstantSource clock) {
  /** A write within one tick of a file system's clock would leave the file's times as they are. */
  private static final Duration SETTLED = Duration.ofSeconds(2);

  /** The cache of this user. */
  static DigestCache ofUser() {
    return new DigestCache(
        new RegistryOptions().cache().map(images -> images.resolveSibling("digests")),
        InstantSource.system());
  }

  /** The state of a file; empty if that would not show a change, or the file is small. */
  Optional<String> stamp(Path file) {
    try {
      Map<String, Object> facts =
          new TreeMap<>(Files.readAttributes(file, "unix:size,lastModifiedTime,ctime,dev,ino"));
      return facts.get("size") instanceof Long size
              && size > FilesApi.MAX_GROUPED_BYTES
              && facts.get("ctime") instanceof FileTime changed
              && changed.toInstant().plus(SETTLED).isBefore(clock.instant())
          ? Optional.of(facts + " ")
          : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** The digest that was remembered for the file in this state. */
  Optional<String> digest(Path file, String stamp) {
    try {
      String text = folder.isEmpty() ? "" : Files.readString(entry(file));
      return text.matches(Pattern.quote(stamp) + "[0-9a-f]{64}")
          ? Optional.of(text.substring(stamp.length()))
          : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** Keeps a digest, unless the file has left the state that it had before it was read. */
  void remember(Path file, String stamp, String digest) {
    try {
      if (folder.isPresent() && stamp(file).equals(Optional.of(stamp))) {
        Files.createDirectories(folder.get());
        AtomicFile.replaceShared(entry(file), draft -> Files.writeString(draft, stamp + digest));
      }
    } catch (IOException _) {
      // The file is read again next time.
    }
  }

  private Path entry(Path file) {
    return folder
        .orElseThrow()
        .resolve(Digest.of(file.toString().getBytes(StandardCharsets.UTF_8)).hex());
  }
}
