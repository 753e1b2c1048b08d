package io.mycelium.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFileTest {
  private static final AtomicFile.Content HALF =
      draft -> {
        Files.writeString(draft, "ha");
        throw new IOException("no space");
      };

  @Test
  void replace_afterAFailedOne_keptTheOldContentAndOverwritesTheDraft(@TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "old");
    assertThatIOException().isThrownBy(() -> AtomicFile.replace(file, HALF));
    assertThat(file).hasContent("old");

    DurableFile.replace(file, "new".getBytes(StandardCharsets.UTF_8), DurableFile.OWNER_ONLY);

    assertThat(file).hasContent("new");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(folder).isDirectoryNotContaining(each -> !each.equals(file));
  }

  @Test
  void replaceShared_thatFails_leavesOnlyTheOldFile(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "old");
    assertThatIOException().isThrownBy(() -> AtomicFile.replaceShared(file, HALF));
    assertThat(file).hasContent("old");
    assertThat(folder).isDirectoryNotContaining(each -> !each.equals(file));
  }
}
