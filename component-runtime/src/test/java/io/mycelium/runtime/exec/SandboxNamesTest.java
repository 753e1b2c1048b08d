package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SandboxNamesTest {
  @Test
  void passwd_isWrittenAgain_onlyWhenTheMachinesHasChanged(@TempDir Path root) throws IOException {
    Path users = Files.createDirectory(root.resolve("etc")).resolve("passwd");
    SandboxNames names = new SandboxNames(root, root.resolve("slot"));
    Files.writeString(names.passwd("/tmp"), "kept");
    assertThat(names.passwd("/tmp")).hasContent("kept");

    Files.writeString(users, "added:x:7:7::/:\n");
    assertThat(names.passwd("/tmp")).content().endsWith("::/tmp:/bin/sh\nadded:x:7:7::/:\n");
  }
}
