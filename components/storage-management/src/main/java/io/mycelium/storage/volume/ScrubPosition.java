package io.mycelium.storage.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file {@code ID.scrub}, with the MiB that an unfinished scrub has checked. Without it, the
 * scrub starts at the beginning.
 */
public record ScrubPosition(VolumeFiles files, String id) {
  private Path path() {
    return files.path(id, "scrub");
  }

  /** The offset at which to go on. */
  public long load() {
    try {
      return (long) Math.max(0, Integer.parseInt(Files.readString(path()))) * Sizes.MIB;
    } catch (IOException | NumberFormatException e) {
      return 0;
    }
  }

  /** A full disk does not end the scrub. */
  public void store(long offset) {
    try {
      Files.writeString(path(), Long.toString(offset / Sizes.MIB));
    } catch (IOException e) {
      files.log().debug("the position of a scrub is not kept: " + e);
    }
  }

  public void delete() throws IOException {
    Files.deleteIfExists(path());
  }
}
