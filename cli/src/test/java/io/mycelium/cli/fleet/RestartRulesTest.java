package io.mycelium.cli.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.cli.autostart.RunningUnit;
import io.mycelium.machine.warden.RestartPlan;
import io.mycelium.machine.warden.RestartPlan.Mode;
import io.mycelium.machine.warden.TaskNames;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RestartRulesTest {
  private static final Optional<RunningUnit> UNIT =
      Optional.of(new RunningUnit("systemctl --user", "own.service"));

  private static RestartPlan plan(Mode mode, String... silent) {
    return new RestartPlan(
        mode, "", "", List.of("0.4.0", "0.3.0"), 1, TaskNames.of(List.of()), List.of(silent));
  }

  private static String forced(RestartPlan plan, String version) {
    return RestartRules.refusal(plan, Optional.empty(), version, true).orElse("");
  }

  @Test
  void warden_thatNothingWouldReplace_isRefusedDespiteForce() {
    assertThat(forced(plan(Mode.BY_INIT), "0.4.0")).contains("process 1", "node drain");
    assertThat(forced(plan(Mode.FOREGROUND), "0.4.0")).contains("foreground", "up --detach");
    assertThat(RestartRules.refusal(plan(Mode.DETACHED), UNIT, "0.4.0", true).orElseThrow())
        .contains("autostart enable", "'systemctl --user restart own.service'");
  }

  @Test
  void version_mustBeNextToThatOfEveryNode() {
    assertThat(forced(plan(Mode.SUPERVISED), "0.4.1")).isEmpty();
    assertThat(forced(plan(Mode.SUPERVISED), "0.5.0")).contains("0.5.0", "0.3.0");
  }

  @Test
  void silentNode_needsForce() {
    RestartPlan plan = plan(Mode.DETACHED, "node-2");
    assertThat(RestartRules.refusal(plan, Optional.empty(), "0.4.0", false).orElseThrow())
        .contains("node-2", "--force");
    assertThat(forced(plan, "0.4.0")).isEmpty();
  }
}
