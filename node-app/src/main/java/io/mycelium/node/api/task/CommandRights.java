package io.mycelium.node.api.task;

import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import java.util.Optional;

/**
 * Decides who may have an unsigned command run. The right is that of whoever supplies the command,
 * so only a request that carries the command itself can have it.
 */
public final class CommandRights {
  private CommandRights() {}

  /** Refuses a caller's own command, unless the caller is an admin or its token names the shell. */
  static Optional<Outcome> refusal(NetworkTask body, Principal who) {
    String shell = body.loads().getFirst().component().value();
    if (isCommand(body) && !Program.isShellName(shell)) {
      return forbidden(
          "%s may not run unsigned commands; publish it as 'shell' or 'shell-NAME'"
              .formatted(shell));
    }
    // A pattern such as s* is no decision to allow unsigned commands.
    return !isCommand(body) || who.role() == Role.ADMIN || who.components().contains(shell)
        ? Optional.empty()
        : forbidden(
            "'%s' may not run unsigned commands with %2$s; an admin grants that with 'mycelium token create NAME --role operator --components %2$s'"
                .formatted(who.name(), shell));
  }

  /** Refuses a command that is stored or repeated, whoever asks: another may have written it. */
  public static Optional<Outcome> refusalOfIndirect(NetworkTask body) {
    return isCommand(body)
        ? forbidden(
            "an unsigned command runs only as a new, single task, and not in a retry, a rerun, a job, a schedule, a pipeline, a service or a resident; use 'mycelium exec', or publish the command as a program")
        : Optional.empty();
  }

  private static boolean isCommand(NetworkTask body) {
    return body.work().operation().equals(Program.EXEC);
  }

  private static Optional<Outcome> forbidden(String why) {
    return Optional.of(new Outcome.Refused(Outcome.Reason.FORBIDDEN, why));
  }
}
