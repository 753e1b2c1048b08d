package io.mycelium.node.api.drain;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.distribution.extension.Scope;
import io.mycelium.distribution.extension.Step;
import io.mycelium.distribution.extension.Table;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.TaskSubmission;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * The step that moves one row of a table of tasks.
 *
 * @param subject the row for people, such as {@code machine web}
 * @param hint appended to the message if the step fails
 */
public record DeclaredMove(String subject, Function<TaskId, TaskSubmission> task, String hint) {
  /** The move of a row, if its table declares one whose condition holds. */
  public static Optional<DeclaredMove> of(
      ComponentId component, Table table, Resource row, Duration timeout) {
    Scope scope =
        new Scope().with("row", row.facts()).with("timeout", Math.max(1, timeout.toSeconds()));
    Optional<Step> step =
        table.source() instanceof Table.Tasks tasks ? tasks.move() : Optional.empty();
    if (step.isEmpty()
        || !scope.holds(step.get().when())
        || !(step.get().action() instanceof Step.Run run)) {
      return Optional.empty();
    }
    return Optional.of(
        new DeclaredMove(
            table.item() + " " + row.text(table.item()),
            id ->
                new TaskSubmission(
                    id,
                    run.kind(),
                    run.kind().equals(Extension.USUAL_KIND) ? component.value() : "",
                    "*",
                    run.operation(),
                    Json.write(scope.object(run.input())).getBytes(UTF_8),
                    scope.texts(run.options())),
            scope.text(step.get().hint())));
  }
}
