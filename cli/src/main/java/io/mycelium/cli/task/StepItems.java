package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.mycelium.api.TaskId;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.StepsApi;
import io.mycelium.fleet.routes.StepsApi.StepFacts;
import io.mycelium.fleet.routes.StepsApi.StepItemFacts;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Reads the items of a run's steps, a page at a time. */
public record StepItems(FleetClient client, TaskId run) {
  private static final List<String> STATES = List.of("running", "ran", "reused", "failed");

  /** The steps of these names, in the run's order; all for no name. */
  List<StepFacts> steps(List<String> names) {
    List<StepFacts> all = StepReport.steps(client, run);
    List<String> known = all.stream().map(StepFacts::step).toList();
    if (all.isEmpty()) {
      throw new RefusedException(
          "task %s has recorded no steps; 'mycelium describe task %s' shows its state"
              .formatted(run, run));
    }
    for (String name : names) {
      if (!known.contains(name)) {
        throw new RefusedException(
            "run %s has no step '%s'; it has %s".formatted(run, name, String.join(", ", known)));
      }
    }
    return all.stream().filter(step -> names.isEmpty() || names.contains(step.step())).toList();
  }

  /** The items of a step that have started; with a state, only those in it. */
  Stream<StepItemFacts> of(StepFacts step, String state) {
    return resources(step, state).map(item -> Answers.facts(item, StepItemFacts.class));
  }

  private Stream<JsonNode> resources(StepFacts step, String state) {
    return Stream.iterate(
            page(step, state, "0"),
            page -> !page.isMissingNode(),
            last ->
                Answers.next(last).isEmpty()
                    ? MissingNode.getInstance()
                    : page(step, state, Answers.next(last)))
        .flatMap(page -> Answers.items(page).valueStream());
  }

  private JsonNode page(StepFacts step, String state, String cursor) {
    return client
        .api()
        .json(
            StepsApi.LIST_STEP_ITEMS
                .at(run, step.step())
                .query("state", state.isEmpty() ? null : state)
                .query("cursor", cursor));
  }

  /** Prints a line for each item. An empty step or state stands for all. */
  public void print(String name, String state, OutputOptions output, CommandLine command) {
    if (!state.isEmpty() && !STATES.contains(state)) {
      throw new RefusedException(
          "the state '%s' is none of %s".formatted(state, String.join(", ", STATES)));
    }
    List<StepFacts> steps = steps(name.isEmpty() ? List.of() : List.of(name));
    int width = steps.stream().mapToInt(step -> step.step().length()).max().orElse(0);
    for (StepFacts step : steps) {
      resources(step, state)
          .forEach(
              item -> {
                Answers.editable(item).put("step", step.step());
                command.getOut().println(output.each(item, _ -> line(step, width, item)));
              });
      command.getOut().flush();
      if (state.isEmpty()) {
        notStarted(step).forEach(command.getErr()::println);
        command.getErr().flush();
      }
    }
  }

  private static String line(StepFacts step, int width, JsonNode resource) {
    StepItemFacts item = Answers.facts(resource, StepItemFacts.class);
    return TerminalText.line(
        "%s  %-7s  %s  %s"
            .formatted(
                TerminalText.pad(step.step(), width),
                item.state(),
                item.task().isEmpty() ? "-" : item.task(),
                item.item())
            .stripTrailing());
  }

  /** The record has no names of the items that have not started. */
  private static Stream<String> notStarted(StepFacts step) {
    int left = step.items() - step.ran() - step.reused() - step.failed() - step.running();
    return Stream.of(
            step.items() == 0
                ? "%s has not started.".formatted(step.step())
                : "%s: %d of %d items are not done, and are listed only if they have a task."
                    .formatted(step.step(), left, step.items()))
        .filter(_ -> left > 0 || (step.items() == 0 && !step.state().equals("succeeded")))
        .map(TerminalText::line);
  }
}
