package io.mycelium.cli.task;

import io.mycelium.actors.task.KeptFiles;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.TaskStatusFacts;
import io.mycelium.fleet.routes.TaskStatusFacts.LogFile;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds the standard output of an attempt without a result among its task's files. */
public record StoredStdout(long attempt, FleetOptions fleet) {
  /** A node stores the file within three seconds of the program's end, unless it is large. */
  static final Duration PATIENCE = Duration.ofSeconds(5);

  private static final Duration POLL = Duration.ofMillis(250);

  /** The file, for which it asks again until the limit. */
  public LogFile await(Task first, Supplier<Task> again, Duration limit) {
    Deadline end = Deadline.after(limit);
    for (Task task = first; ; task = again.get()) {
      Optional<LogFile> found =
          all(task).stream().filter(each -> each.attempt() == attempt).findFirst();
      if (found.isPresent()) {
        return found.get();
      }
      if (end.isOver()) {
        throw missing(task);
      }
      Polling.pause(POLL);
    }
  }

  private static List<LogFile> all(Task task) {
    return Objects.requireNonNullElse(
            task.facts(TaskStatusFacts.Files.class).logs(), List.<LogFile>of())
        .stream()
        .filter(file -> file.name().equals(KeptFiles.STDOUT))
        .toList();
  }

  private RefusedException missing(Task task) {
    List<LogFile> others = all(task);
    return new RefusedException(
        ("the fleet has no standard output of attempt %d of task %s: it printed none, or its node"
                + " has not stored it yet. To wait for that, add --wait.%s\n"
                + "To read its log: mycelium task logs %s --attempt %d%s")
            .formatted(
                attempt,
                task.id(),
                others.isEmpty()
                    ? ""
                    : "\nFor the last one that it has, add --attempt " + others.getLast().attempt(),
                FleetOptions.word(task.id().value()),
                attempt,
                fleet.asOptions()));
  }
}
