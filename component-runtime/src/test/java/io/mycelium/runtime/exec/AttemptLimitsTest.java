package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long-work")
final class AttemptLimitsTest {
  private static Path sparse(Path path, long bytes) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.setLength(bytes);
    }
    return path;
  }

  @Test
  void onlyTheHolesOfFilesWithoutPermissions_areFree(@TempDir Path folder) throws IOException {
    var _ = sparse(folder.resolve("readable"), 1_000_000);
    Files.setPosixFilePermissions(sparse(folder.resolve("unsent"), 1L << 36), Set.of());
    Files.setPosixFilePermissions(Files.write(folder.resolve("full"), new byte[1 << 16]), Set.of());

    assertThat(AttemptLimits.bytesWithoutHoles(List.of(folder, folder.resolve("absent"))))
        .hasValue(1_000_000 + (1 << 16));
  }
}
