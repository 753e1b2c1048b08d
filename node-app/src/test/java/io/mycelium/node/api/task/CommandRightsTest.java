package io.mycelium.node.api.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.api.TaskSubmission;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CommandRightsTest {
  private static NetworkTask task(String operation) {
    return task("shell", operation);
  }

  private static NetworkTask task(String component, String operation) {
    return TaskBodies.of(
        new TaskSubmission(
            new TaskId("t"), "run-component", component, "*", operation, new byte[0], Map.of()));
  }

  @ParameterizedTest
  @CsvSource({
    "root, ADMIN, '', true",
    "ada, OPERATOR, shell, true",
    "ada, OPERATOR, '', false",
    "ada, OPERATOR, shell*, false",
    "ada, OPERATOR, shell.other, false",
    "component:relay for task t, OPERATOR, '', false"
  })
  void ownCommand_needsAnAdminOrTheShellsName(
      String name, Role role, String component, boolean isAllowed) {
    Principal who =
        new Principal(name, role, component.isEmpty() ? List.of() : List.of(component), "");

    assertThat(CommandRights.refusal(task(Program.EXEC), who).isEmpty()).isEqualTo(isAllowed);
    assertThat(CommandRights.refusal(task("main"), who)).isEmpty();
  }

  @Test
  void tokenOfAnotherComponent_gainsNothingWhenThatBecomesAShell() {
    Principal who = new Principal("billing", Role.OPERATOR, List.of("invoices"), "");

    assertThat(CommandRights.refusal(task("invoices", Program.EXEC), who)).isPresent();
  }

  @Test
  void indirectWork_isRefusedOnlyIfItIsACommand() {
    assertThat(CommandRights.refusalOfIndirect(task(Program.EXEC))).isPresent();
    assertThat(CommandRights.refusalOfIndirect(task("main"))).isEmpty();
  }
}
