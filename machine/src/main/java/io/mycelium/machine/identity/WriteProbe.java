package io.mycelium.machine.identity;

import io.mycelium.fleet.operator.OperatorWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds out whether a directory can be written, by writing a small file and deleting it. */
public final class WriteProbe {
  private static final String FILE = "write.probe";
  private static final int BYTES = 4_096;

  /** With less free space, a failed write is blamed on a full disk. */
  private static final long FULL_BYTES = 1 << 20;

  private WriteProbe() {}

  /**
   * Why a directory can't be written.
   *
   * @param full whether its disk only lacks space
   */
  public record Problem(String text, boolean full) {}

  /** Empty if the directory can be written. Blocks. */
  public static Optional<Problem> of(Path directory) {
    Path file = directory.resolve(FILE);
    try {
      try {
        Files.write(file, new byte[BYTES]);
      } finally {
        Files.deleteIfExists(file);
      }
      return Optional.empty();
    } catch (IOException e) {
      boolean full =
          directory.toFile().getTotalSpace() > 0
              && directory.toFile().getUsableSpace() < FULL_BYTES;
      return Optional.of(
          new Problem(
              "%s can't be written (%s); %s"
                  .formatted(
                      directory,
                      OperatorWords.reason(e),
                      full ? "free some space" : "check its disk and its permissions"),
              full));
    }
  }
}
