package io.mycelium.cli.autostart;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RunningUnitTest {
  private static Optional<RunningUnit> unit(long pid, String group) {
    return RunningUnit.withMainProcess(
        pid, "0::" + group + "\n", _ -> new SystemPrograms.Ended(0, "7"));
  }

  @Test
  void unit_isTheInnermostService_andOnlyForItsMainProcess() {
    assertThat(unit(7, "/system.slice/a.service/node"))
        .contains(new RunningUnit("systemctl", "a.service"));
    assertThat(unit(7, "/user.slice/user@5.service/app.slice/b.service"))
        .contains(new RunningUnit("systemctl --user", "b.service"));
    assertThat(unit(8, "/system.slice/cron.service")).isEmpty();
    assertThat(unit(7, "/user.slice/session-1.scope")).isEmpty();
  }
}
