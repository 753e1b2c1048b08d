package io.mycelium.runtime.exec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * The empty output file of an attempt that succeeded, although processes of an unknown purpose were
 * killed. A heartbeat can't be told from slow work, so its task fails unless it allows that.
 */
public final class KilledMarker {
  /** The name of the file, which is no input of later tasks. */
  public static final String NAME = ".mycelium-killed";

  /** The reason and the remedy, for a message. */
  public static final String WARNING =
      "processes that the program had left running were killed; let it 'wait' for them, or end them";

  private KilledMarker() {}

  /** Adds the file; all processes of the attempt must have ended. */
  static void addTo(Path outputs) throws IOException {
    Path marker = outputs.resolve(NAME);
    if (!Files.exists(marker, LinkOption.NOFOLLOW_LINKS)) {
      var _ = outputs.toFile().setWritable(true);
      Files.createFile(marker);
    }
  }
}
