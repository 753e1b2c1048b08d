package io.mycelium.cli.task;

import io.mycelium.api.TaskId;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.JobsApi.JobFacts;
import io.mycelium.fleet.routes.SettingsApi.SettingChangeFacts;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds the task or job that a command's id or name repeats, so that it does not pass as new. */
public final class EarlierWork {
  private EarlierWork() {}

  /** The notice for a task of this id, if there is one already. */
  static Optional<String> task(FleetClient fleet, TaskId id, Duration limit, PrintWriter err) {
    return lookUp(() -> fleet.await(id, Duration.ZERO), limit, err).map(EarlierWork::notice);
  }

  /**
   * The work of an id or name, if the fleet has it. Outlasts an outage up to a limit, and then
   * throws: work that is missed here would pass as new, without a check of its result.
   */
  static <T> Optional<T> lookUp(Supplier<T> request, Duration limit, PrintWriter err) {
    Supplier<Optional<T>> once =
        () -> {
          try {
            return Optional.of(request.get());
          } catch (RefusedException e) {
            // The submission explains why a caller may not use the id.
            if (ApiError.NOT_FOUND.caused(e) || ApiError.FORBIDDEN.caused(e)) {
              return Optional.empty();
            }
            throw e;
          }
        };
    try {
      return once.get();
    } catch (RefusedException e) {
      return TaskWaiting.again(e, Deadline.after(limit), err, once);
    }
  }

  /** The notice for a task that exists already. */
  static String notice(Task task) {
    return notice("Task " + task.id(), task.hasEnded(), "--id");
  }

  /** The notice for a job that exists already. */
  static String notice(JobFacts job) {
    Instant now = InstantSource.system().instant();
    return notice(
        "Job %s, submitted %s ago,".formatted(job.job(), Durations.age(job.submitted(), now)),
        job.hasEnded(),
        "--job");
  }

  /** Why an ended task no longer has its result and outputs, if it does not. */
  public static Optional<String> whyGone(Task task) {
    if (isErased(task)) {
      return Optional.of("was erased");
    }
    return isArchived(task) ? Optional.of("is " + task.reason()) : Optional.empty();
  }

  /** Why a new task would not run these releases as this one did, if it has succeeded. */
  static Optional<String> whyOutdated(
      FleetClient fleet, Task task, List<String> releases, String range) {
    return releases.stream()
        .filter(release -> task.hasSucceeded() && !release.isEmpty())
        .flatMap(
            release -> {
              ResultVersions made = ResultVersions.checked(List.of(release), fleet, range);
              return made.isOutdated()
                  ? Stream.of("has the result of " + made.text())
                  : changedSettings(fleet, task, release)
                      .map("is older than a change of the setting %s"::formatted);
            })
        .findFirst();
  }

  private static Stream<String> changedSettings(FleetClient fleet, Task task, String release) {
    return forCheck(() -> fleet.config().historyOf(release)).orElse(List.of()).stream()
        .filter(
            change -> change.time().isAfter(task.facts(TaskStatusFacts.Origin.class).submitted()))
        .map(SettingChangeFacts::key);
  }

  static boolean isErased(Task task) {
    return task.facts(TaskStatusFacts.Content.class).content().equals("erased");
  }

  /** Whether only the audit has the task's result and files. */
  static boolean isArchived(Task task) {
    return task.facts(TaskStatusFacts.Archived.class).archived();
  }

  /** The notice for a run that exists already, whose report says what ran. */
  static String noticeOfRun(Task run) {
    return run.hasEnded()
        ? "Task %s had already ended; this is the report of that earlier run. For a new run, give another --id."
            .formatted(run.id())
        : notice(run);
  }

  private static String notice(String subject, boolean hasEnded, String option) {
    return hasEnded
        ? "%s had already ended, so nothing ran. For a new run, give another %s."
            .formatted(subject, option)
        : subject + " already exists, and this command continues it.";
  }

  /**
   * An answer on which a check depends, if the node has one for this caller. Failures are thrown.
   */
  static <T> Optional<T> forCheck(Supplier<T> request) {
    try {
      return Optional.of(request.get());
    } catch (RefusedException e) {
      // COMPAT(0.6): a node of 0.4.0 forbids a limited token the history of settings.
      if (ApiError.NOT_FOUND.caused(e) || ApiError.FORBIDDEN.caused(e)) {
        return Optional.empty();
      }
      throw new RefusedException(
          "the current releases and settings could not be read (%s); repeat the command"
              .formatted(e.getMessage()),
          e);
    }
  }

  /** The answer, if there is one, for advice that may be left out. */
  static <T> Optional<T> find(Supplier<T> request) {
    try {
      return Optional.of(request.get());
    } catch (RefusedException _) {
      return Optional.empty();
    }
  }
}
