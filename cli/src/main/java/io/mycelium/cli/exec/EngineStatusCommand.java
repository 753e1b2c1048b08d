package io.mycelium.cli.exec;

import io.mycelium.api.TaskId;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Tells an engine the state of a job, and brings its outputs back before it reports the end. Only
 * the job that is asked for gets its outputs: an abandoned one must not replace newer files.
 */
@Command(
    name = "status",
    description =
        "Prints running, success or failed. Before that, it brings back the outputs of an ended job.",
    footer =
        "%nRun it in the folder in which 'engine submit' ran. While the fleet is away, a job counts as running.")
final class EngineStatusCommand extends FleetCommand {
  private static final String UNPLACED = "submitted";
  private static final String RUNNING = "running";
  private static final String FAILED = "failed";
  private static final LogQuery LOG_END = new LogQuery(0, 0, 50L, null);

  private final JobRecords records = JobRecords.here();
  private final Connection connection = new Connection(this, Duration.ZERO);

  @Parameters(paramLabel = "TASK")
  private String name = "";

  @Override
  public Integer call() {
    TaskId id = checked(() -> new TaskId(name));
    try {
      Optional<String> known = records.outcome(id);
      return print(known.isPresent() ? known.get() : state(id));
    } catch (IOException e) {
      throw Refusals.cannotBe("used", records.folder(), e);
    }
  }

  private String state(TaskId id) throws IOException {
    try {
      Optional<Task> task = connection.client().task(id);
      if (task.isEmpty()) {
        note("mycelium: the fleet has no task " + id);
        return FAILED;
      }
      if (!task.get().hasEnded()) {
        List<Task> open = open(task.get());
        noteRunning(
            open.stream().map(each -> each.id().value()).collect(Collectors.toSet())::contains);
        sayWhyJobsWait(open);
        return RUNNING;
      }
      return outcome(task.get());
    } catch (RefusedException e) {
      // The job may still run, so an engine must not take it for failed and start it again.
      if (!Connection.mayPass(e)) {
        throw e;
      }
      note("mycelium: waiting for the fleet: " + TerminalText.line(OperatorWords.of(e)));
      noteRunning(_ -> true);
      return RUNNING;
    }
  }

  /**
   * A job whose outputs can't come back has failed. That is not recorded, so a later call tries
   * again.
   */
  private String outcome(Task ended) throws IOException {
    try {
      String outcome = finish(ended);
      records.end(ended.id(), outcome);
      return outcome;
    } catch (RefusedException e) {
      if (Connection.mayPass(e)) {
        throw e;
      }
      note(
          "mycelium: task %s: %s"
              .formatted(ended.id(), TerminalText.block(OperatorWords.of(e), 2)));
      return FAILED;
    }
  }

  private String finish(Task task) throws IOException {
    Optional<Invocation> invocation = records.open(task.id());
    if (!task.hasSucceeded()) {
      boolean lackedMemory =
          task.state().equals(FAILED)
              && task.facts(TaskStatusFacts.Failure.class).code().equals("memory-limit");
      String failure = Connection.failure(task);
      note(
          "mycelium: "
              + TerminalText.block(
                  lackedMemory
                      ? failure.replaceFirst(
                          "raise 'memory' in .*",
                          "raise 'mem_mb' of the rule, or 'memory' of the WDL task")
                      : failure,
                  2));
      connection.client().log(task.id(), LOG_END).forEach(each -> note("  | " + each.line()));
    }
    if (invocation.isPresent()) {
      Set<NamedFile> inputs = connection.bringBack(task, invocation.get());
      Optional<SideFiles> others = SideFiles.of(invocation.get());
      if (others.isPresent()) {
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        others
            .get()
            .place(invocation.get().places(), inputs, Path.of(home))
            .forEach(sentence -> note("mycelium: " + TerminalText.line(sentence)));
      }
    } else if (task.hasSucceeded() && !task.outputs().isEmpty()) {
      throw new RefusedException(
          "%s has no record of it, so its outputs have no place; ask in the folder in which it was submitted"
              .formatted(records.folder().toAbsolutePath()));
    }
    return task.hasSucceeded() ? "success" : FAILED;
  }

  /** This job and the other recorded ones that wait or run, from a few requests for all. */
  private List<Task> open(Task asked) {
    Set<String> recorded = records.openIds();
    if (recorded.size() < 2) {
      return List.of(asked);
    }
    try {
      return Stream.of(UNPLACED, "placed", "preparing", RUNNING)
          .flatMap(state -> connection.client().list(ResourceKind.TASKS, Map.of("state", state)))
          .filter(each -> recorded.contains(each.name()))
          .map(each -> new Task(Json.MAPPER.valueToTree(each)))
          .toList();
    } catch (RefusedException e) {
      // The list only saves requests, and each job can still be asked for itself.
      return List.of(asked);
    }
  }

  /** Says once for each job why no node takes it, in one line for each reason. */
  private void sayWhyJobsWait(List<Task> open) throws IOException {
    Map<String, List<TaskId>> waiting = new TreeMap<>();
    for (Task job : open) {
      if (job.state().equals(UNPLACED) && !job.reason().isEmpty() && records.noteWait(job.id())) {
        waiting.computeIfAbsent(job.reason(), _ -> new ArrayList<>()).add(job.id());
      }
    }
    waiting.forEach(
        (reason, jobs) ->
            note(
                "mycelium: task %s %s: %s"
                    .formatted(
                        jobs.getFirst(),
                        jobs.size() == 1 ? "waits" : "and %d more wait".formatted(jobs.size() - 1),
                        TerminalText.line(reason))));
  }

  private void noteRunning(Predicate<String> isRunning) throws IOException {
    for (String other : records.openIds()) {
      if (!other.equals(name) && isRunning.test(other)) {
        records.noteRunning(new TaskId(other));
      }
    }
  }
}
