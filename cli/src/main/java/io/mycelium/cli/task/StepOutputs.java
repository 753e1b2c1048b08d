package io.mycelium.cli.task;

import io.mycelium.api.TaskId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.StepsApi.StepFacts;
import io.mycelium.fleet.routes.StepsApi.StepItemFacts;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/** One fetch of the outputs of a run's succeeded items, as {@code STEP/ITEM/FILE}. */
public final class StepOutputs {
  private static final int ITEMS_AT_ONCE = 4;

  private final FleetClient client;
  private final OutputFolder folder;
  private final PrintWriter err;
  private final Set<String> files = ConcurrentHashMap.newKeySet();

  private int fetched;
  private int refused;

  /** The outcome in a sentence, and the number of succeeded items that could not be fetched. */
  record Fetched(String sentence, int refused) {}

  StepOutputs(FleetClient client, OutputFolder folder, PrintWriter err) {
    this.client = client;
    this.folder = folder;
    this.err = err;
  }

  /** A further line for the message of a failed task; empty unless a step's item has succeeded. */
  public static String advice(TaskId run, FleetOptions fleet) {
    boolean hasOutputs =
        EarlierWork.find(() -> StepReport.steps(new FleetClient(fleet.client()), run))
            .orElse(List.of())
            .stream()
            .anyMatch(step -> step.ran() + step.reused() > 0);
    return hasOutputs
        ? "\nTo fetch what has succeeded: mycelium task output %s --all-steps --output-dir partial%s"
            .formatted(FleetOptions.word(run.value()), fleet.asOptions())
        : "";
  }

  /** Fetches these steps, and names the incomplete ones. */
  Fetched fetch(TaskId run, List<StepFacts> steps) {
    StepItems items = new StepItems(client, run);
    for (StepFacts step : steps) {
      int count = ProgressLines.during(err, "", status -> fetchStep(items, step, status));
      fetched += count;
      if (count < step.items() || !step.state().equals("succeeded")) {
        note(
            count < step.items()
                ? "Incomplete: %s, with %d of %d items".formatted(step.step(), count, step.items())
                : "Incomplete: %s, %s"
                    .formatted(
                        step.step(),
                        count == 0 ? "which has not run" : "which may lack further items"));
      }
    }
    return new Fetched(
        "Fetched the outputs of %d %s into %s"
            .formatted(fetched, fetched == 1 ? "item" : "items", folder.root()),
        refused);
  }

  /** The paths of the fetched files. */
  Set<String> files() {
    return files;
  }

  /** The digests by path of the outputs of the run's other steps, for the items in the folder. */
  Map<String, String> ofOtherSteps(TaskId run, List<StepFacts> chosen) {
    StepItems items = new StepItems(client, run);
    Map<String, String> digests = new HashMap<>();
    for (StepFacts step : items.steps(List.of())) {
      if (!chosen.contains(step) && isInFolder(step.step())) {
        items
            .of(step, "")
            .filter(item -> hasSucceeded(item) && isInFolder(pathOf(step, item)))
            .forEach(
                item ->
                    ItemFiles.digests(client, client.await(new TaskId(item.task()), Duration.ZERO))
                        .forEach((name, is) -> digests.put(pathOf(step, item) + "/" + name, is)));
      }
    }
    return digests;
  }

  private boolean isInFolder(String path) {
    return Files.isDirectory(folder.root().resolve(path));
  }

  private static boolean hasSucceeded(StepItemFacts item) {
    return item.state().equals("ran") || item.state().equals("reused");
  }

  private static String pathOf(StepFacts step, StepItemFacts item) {
    return item.item().isEmpty() ? step.step() : step.step() + "/" + item.item();
  }

  /** Returns the number of fetched items. */
  private int fetchStep(StepItems items, StepFacts step, Consumer<String> status) {
    AtomicInteger begun = new AtomicInteger();
    List<Boolean> outcomes =
        items
            .of(step, "")
            .filter(StepOutputs::hasSucceeded)
            .gather(
                Gatherers.mapConcurrent(
                    ITEMS_AT_ONCE,
                    item -> {
                      String which =
                          "Fetching %s, item %d of %d"
                              .formatted(
                                  step.step(), begun.incrementAndGet(), step.ran() + step.reused());
                      status.accept(which);
                      return fetchItem(step, item, file -> status.accept(which + ": " + file));
                    }))
            .toList();
    int count = Collections.frequency(outcomes, true);
    refused += outcomes.size() - count;
    return count;
  }

  /** An item that can't be fetched does not keep the others back. */
  private boolean fetchItem(StepFacts step, StepItemFacts item, Consumer<String> status) {
    String path = pathOf(step, item);
    try {
      Task task = client.await(new TaskId(item.task()), Duration.ZERO);
      OutputFolder ofStep = folder.below(step.step());
      ItemFiles.fetch(
              client,
              task,
              item.item().isEmpty() ? ofStep : ofStep.below(item.item()),
              List.of(),
              status)
          .names()
          .forEach(name -> files.add(path + "/" + name));
      FileOptions.incomplete(task).ifPresent(warning -> note(path + ": " + warning));
      return true;
    } catch (RefusedException e) {
      if (JobOutputs.isFleetAway(e)) {
        throw e;
      }
      note(path + ": " + e.getMessage());
      return false;
    }
  }

  private void note(String text) {
    err.println(TerminalText.line(text));
    err.flush();
  }
}
