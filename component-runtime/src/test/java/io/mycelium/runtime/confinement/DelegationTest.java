package io.mycelium.runtime.confinement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Units without systemd's mark. A script stands in for systemctl. */
final class DelegationTest {
  @TempDir private Path folder;

  private void require(String group, String answer) throws IOException {
    Path systemctl =
        Files.writeString(
            folder.resolve("systemctl"), "#!/bin/sh\necho \"$*\" >\"$0.asked\"\n" + answer);
    assertThat(systemctl.toFile().setExecutable(true)).isTrue();
    Delegation.require(
        new ControlGroup(Files.createDirectories(folder.resolve(group))), systemctl.toString());
  }

  @ParameterizedTest
  @CsvSource({
    "system.slice/a.service, show",
    "user.slice/user-1000.slice/user@1000.service/app.slice/a.service, --user show"
  })
  void unit_isDelegated_ifItsOwnManagerSaysSo(String group, String asked) throws IOException {
    require(group, "echo a warning >&2; echo yes");
    assertThat(folder.resolve("systemctl.asked"))
        .hasContent(asked + " --property=Delegate --value -- a.service");
  }

  @Test
  void refusal_saysWhatSystemdHasAnswered() {
    assertThatThrownBy(() -> require("a.service", "echo no"))
        .hasMessageContaining("its unit needs Delegate=yes");
    assertThatThrownBy(() -> require("a.service", "echo no bus >&2; exit 1"))
        .hasMessageContaining("does not tell whether its unit has Delegate=yes: no bus");
  }
}
