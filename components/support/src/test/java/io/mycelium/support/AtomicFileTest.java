package io.mycelium.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFileTest {
  @TempDir Path folder;

  @Test
  void replace_withALinkAsDraft_writesAPrivateFileAndNotThroughTheLink() throws IOException {
    Path other = Files.writeString(folder.resolve("other"), "kept");
    Path draft = Files.createSymbolicLink(folder.resolve("draft"), other);
    Path file = Files.writeString(folder.resolve("file"), "old");

    AtomicFile.replaceDurably(file, draft, new byte[] {'n'});

    assertThat(file).hasContent("n");
    assertThat(other).hasContent("kept");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void replace_thatFails_leavesNoDraft() {
    Path draft = folder.resolve("draft");

    assertThatThrownBy(() -> AtomicFile.replace(folder.resolve("no/file"), draft, new byte[1]))
        .isInstanceOf(IOException.class);
    assertThat(draft).doesNotExist();
  }
}
