package io.mycelium.cli.publish;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.distribution.bundle.Extras;
import io.mycelium.distribution.bundle.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ShellTemplateTest {
  private final Path folder;

  ShellTemplateTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    Files.writeString(folder.resolve(ShellTemplate.SCRIPT), ShellTemplate.script());
  }

  private ProgramFolder read(String fields) throws IOException {
    Files.writeString(folder.resolve(ProgramFolder.FILE), "component: shell\n" + fields);
    return ProgramFolder.read(folder, null);
  }

  @Test
  void shell_needsTheSandbox_hasNoNetwork_andAPermissionThatOlderVersionsRefuse()
      throws IOException {
    try (ProgramFolder shell = read(ShellTemplate.fields(""))) {
      Extras extras = shell.bundle().declaration().extras();
      Program program = Objects.requireNonNull(extras.program());

      assertThat(extras.permissions()).containsExactly(Extras.RUN_COMMANDS);
      assertThat(program.needsSandbox()).isTrue();
      assertThat(program.network()).isFalse();
    }
  }

  @Test
  void shell_withoutTheFieldThatOlderCommandsRefuse_isRefused() {
    assertThatThrownBy(() -> read(ShellTemplate.fields("").replace("unsigned-commands", "#")))
        .hasMessageContaining("'unsigned-commands: true' go together");
  }
}
