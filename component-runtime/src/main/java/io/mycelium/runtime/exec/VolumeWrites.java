package io.mycelium.runtime.exec;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mycelium.runtime.TaskOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the files that a task has left in a volume of its image. The image says that they matter,
 * but they end with the attempt. A resident's volumes are mounts, so its writes are not found.
 */
final class VolumeWrites {
  private VolumeWrites() {}

  /** The failure of an attempt with such a file. Call it once all its processes have ended. */
  static Optional<TaskOutcome> failure(ProgramSlot.Parts slot, ProgramFolders folders)
      throws IOException {
    Path upper = folders.overlay().resolve(Overlay.UPPER);
    ImageTree root = slot.root().orElse(null);
    if (root == null || Files.notExists(upper)) {
      return Optional.empty();
    }
    for (String volume : slot.program().sandbox().volumes()) {
      if (hasFile(Path.of(upper.toRealPath() + root.withoutLinks(Path.of(volume)).toString()))) {
        // The reason is stored in an event, and a file's name may show a secret.
        return Optional.of(
            new AttemptException(
                    "program-failed",
                    "the program has left files in the image's volume %s, which only a resident keeps: let it write to $MYCELIUM_STATE, $MYCELIUM_OUTPUTS or $TMPDIR, or, if no resident needs the volume, add 'scratch-volumes: [%1$s]' to component.yaml"
                        .formatted(volume))
                .outcome());
      }
    }
    return Optional.empty();
  }

  private static boolean hasFile(Path changes) throws IOException {
    // The program may have put a link on the way.
    if (!Files.isDirectory(changes) || !changes.toRealPath().equals(changes)) {
      return false;
    }
    try (Stream<Path> all = Files.walk(changes)) {
      return all.anyMatch(file -> Files.isRegularFile(file, NOFOLLOW_LINKS));
    } catch (AccessDeniedException | UncheckedIOException _) {
      return true;
    }
  }
}
