package io.mycelium.cli.task;

import io.mycelium.api.TaskId;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.StepsApi.StepFacts;
import io.mycelium.fleet.routes.StepsApi.StepItemFacts;
import io.mycelium.fleet.routes.TasksApi;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Runs each task of a run's steps again, on the inputs that it had, and compares the outcomes. So a
 * difference names the step that causes it, and no reusable result is replaced.
 */
final class StepReruns {
  private static final Duration PROGRESS_EVERY = Duration.ofSeconds(1);

  private final FleetClient client;
  private final String prefix;
  private final int parallel;
  private final Duration limit;
  private final Deadline end;
  private final ProgressLines progress;
  private Deadline nextLine = Deadline.after(PROGRESS_EVERY);

  /** The outcome of the new task for one item. */
  record Rerun(TaskId task, List<String> differences) {}

  private record Started(StepItemFacts item, TaskId task) {}

  /** The new tasks are named {@code PREFIX.N}, so that a repeated command finds them. */
  StepReruns(FleetClient client, String prefix, int parallel, Duration limit, PrintWriter err) {
    this.client = client;
    this.prefix = prefix;
    this.parallel = parallel;
    this.limit = limit;
    this.end = Deadline.after(limit);
    this.progress = new ProgressLines(err, "");
  }

  /** Reruns one step after the other; a task that several items share runs once. */
  List<Rerun> of(TaskId run, List<StepFacts> steps) {
    List<Rerun> done = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (StepFacts step : steps) {
      List<StepItemFacts> items =
          new StepItems(client, run).of(step, "").filter(item -> seen.add(item.task())).toList();
      Deque<Started> open = new ArrayDeque<>();
      for (int compared = 0; compared < items.size(); compared++) {
        while (open.size() < Math.min(parallel, items.size() - compared)) {
          open.add(start(items.get(compared + open.size()), done.size() + open.size() + 1));
        }
        String status = "%s: %d of %d compared".formatted(step.step(), compared, items.size());
        Started oldest = open.removeFirst();
        done.add(compare(step, oldest.item(), await(oldest.task(), status)));
      }
    }
    return done;
  }

  private Started start(StepItemFacts item, int number) {
    TaskId id = Refusals.ofIllegal(() -> new TaskId(prefix + "." + number));
    var _ = client.api().send(TasksApi.RERUN_TASK.at(item.task()).query("id", id.value()));
    return new Started(item, id);
  }

  private Task await(TaskId id, String status) {
    while (true) {
      Task task = client.await(id, PROGRESS_EVERY);
      if (nextLine.isOver()) {
        nextLine = Deadline.after(PROGRESS_EVERY);
        progress.accept(TerminalText.line(status));
      }
      if (task.hasEnded()) {
        return task;
      }
      if (end.isOver()) {
        throw new RefusedException(
            "task %s is %s after %d s%s"
                .formatted(
                    id,
                    task.state(),
                    limit.toSeconds(),
                    task.reason().isEmpty() ? "" : ": " + task.reason()));
      }
    }
  }

  private Rerun compare(StepFacts step, StepItemFacts item, Task second) {
    Task first = client.await(new TaskId(item.task()), Duration.ZERO);
    String place =
        "step %s%s (task %s): "
            .formatted(
                step.step(), item.item().isEmpty() ? "" : ", item " + item.item(), second.id());
    return new Rerun(
        second.id(),
        RunDifferences.between(first, second, client.api()).stream().map(place::concat).toList());
  }
}
