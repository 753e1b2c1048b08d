package io.mycelium.cli.task;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.JobName;
import io.mycelium.api.TaskId;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.base.Warnings;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.output.ProgressBar;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.JobClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.JobResultsApi;
import io.mycelium.fleet.routes.JobsApi.JobFacts;
import io.mycelium.fleet.routes.JobsApi.JobItemFacts;
import io.mycelium.fleet.routes.TasksApi;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/** Shows a job's progress, and its end with the failures and their logs. */
final class JobReport {
  /** The time limit of a wait that has none. */
  static final Duration NO_LIMIT = Duration.ofDays(36_500);

  private static final Duration PROGRESS_EVERY = Duration.ofSeconds(1);
  private static final int MAX_SAMPLED = 50;
  private static final LogQuery LOG_END = new LogQuery(0, 0, 5L, null);
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final FleetOptions fleet;
  private final FleetClient client;
  private final OutputOptions output;
  private final PrintWriter out;
  private final PrintWriter err;

  JobReport(FleetCommand command) {
    this.fleet = command.fleet;
    this.client = new FleetClient(fleet.client());
    this.output = command.output;
    this.out = command.out();
    this.err = command.err();
  }

  /** The chosen name, or a new one that sorts by time. */
  static String name(@Nullable String chosen) {
    return chosen == null
        ? STAMP.format(InstantSource.system().instant())
            + "-"
            + UUID.randomUUID().toString().substring(0, 6)
        : Refusals.ofIllegal(() -> new JobName(chosen)).value();
  }

  JobClient jobs() {
    return client.jobs();
  }

  /** Prints the command that follows a job which was just changed. */
  int started(JobFacts job) {
    print(job, () -> summary(job));
    if (!output.isForPrograms() && !job.hasEnded() && !job.state().startsWith("cancel")) {
      Unfinished.job(job.job(), fleet).print(err);
    }
    return ExitCodes.DONE;
  }

  /** Prints the job's present state. */
  int show(JobFacts job) {
    print(job, () -> details(job));
    if (!output.isForPrograms()) {
      sampled(job).ifPresent(err::println);
      Warnings.print(job.warnings(), err);
    }
    return ExitCodes.DONE;
  }

  /** Waits for the job's end, reports it, and fetches the outputs if there is a folder. */
  int follow(JobFacts first, Duration limit, @Nullable OutputFolder folder) {
    JobOutputs outputs = folder == null ? null : new JobOutputs(client, fleet, folder);
    JobFacts job = ended(first, limit, outputs);
    if (outputs != null) {
      print(job, () -> details(job));
      JobOutputs.Fetched fetched = outputs.fetch(job, err);
      err.println(TerminalText.line(fetched.sentence()));
      return fetched.exitCode();
    }
    var _ = show(job);
    if (job.succeeded() > 0) {
      err.println(TerminalText.line("To fetch the results: " + fetchCommand(job)));
    }
    return ExitCodes.of(job.hasSucceeded());
  }

  /** The job after its end. Meanwhile {@code outputs} fetches the items that end. */
  JobFacts ended(JobFacts job, Duration limit, @Nullable JobOutputs outputs) {
    OutputFolder folder = outputs == null ? null : outputs.folder();
    return job.hasEnded()
        ? job
        : Unfinished.job(job.job(), fleet, folder).during(err, () -> await(job, limit, outputs));
  }

  /** Refuses to continue a job that has results of a version which a new job would not run. */
  void requireCurrent(JobFacts job, String range) {
    ResultVersions made =
        ResultVersions.checked(
            ProgressLines.during(err, "", status -> releases(job, job.succeeded(), status)),
            client,
            range);
    if (made.isOutdated()) {
      RefusedException refusal =
          new RefusedException(
              "job %s already exists, and has results of %s\nFor a new run, give another --job.\nTo fetch the earlier results: %s%s"
                  .formatted(
                      job.job(),
                      made.text(),
                      fetchCommand(job),
                      job.hasEnded() && !job.hasSucceeded() ? "\n" + retryAdvice(job) : ""));
      throw job.hasEnded() ? refusal : Unfinished.job(job.job(), fleet).addedTo(refusal);
    }
  }

  /** The releases of the first results. */
  private List<String> releases(JobFacts job, int most, Consumer<String> status) {
    if (job.succeeded() == 0) {
      return List.of();
    }
    List<String> releases = new ArrayList<>();
    jobs()
        .items(job.job(), "succeeded")
        .limit(most)
        .map(item -> new TaskId(item.task()))
        .gather(Gatherers.windowFixed(JobResultsApi.MAX_ITEMS))
        .forEachOrdered(
            tasks -> {
              status.accept(
                  "Checking the version of result %d of %d".formatted(releases.size() + 1, most));
              releases.addAll(releasesOf(job, tasks));
            });
    return releases;
  }

  private List<String> releasesOf(JobFacts job, List<TaskId> tasks) {
    Map<TaskId, String> known = new HashMap<>();
    try {
      jobs()
          .results(
              job.job(),
              tasks.stream()
                  .flatMap(
                      task -> TaskOrigin.claimedBy(task.value(), TaskOrigin.OfJob.class).stream())
                  .map(item -> item.first() + 1)
                  .toList(),
              false,
              results -> {
                results.stream()
                    .flatMap(result -> Optional.ofNullable(result.task()).stream())
                    .map(Task::new)
                    .forEach(task -> known.put(task.id(), ResultVersions.release(task)));
                return true;
              });
    } catch (RefusedException _) {
      // The request for each task reports the failure, or outlasts it.
    }
    return tasks.stream()
        .map(
            task ->
                known.computeIfAbsent(
                    task, _ -> client.task(task).map(ResultVersions::release).orElse("")))
        .toList();
  }

  private Optional<String> sampled(JobFacts job) {
    String rest =
        " That is for the first %d results; 'job output' checks all.".formatted(MAX_SAMPLED);
    try {
      return ResultVersions.of(releases(job, MAX_SAMPLED, _ -> {}), client, "*")
          .sentence()
          .map(text -> job.succeeded() > MAX_SAMPLED ? text + rest : text);
    } catch (RefusedException e) {
      return Optional.of(
          "The versions of the results are unknown: " + line(String.valueOf(e.getMessage())));
    }
  }

  private String fetchCommand(JobFacts job) {
    return command("output", job) + " --output-dir DIR";
  }

  private String retryAdvice(JobFacts job) {
    return "To run what has not succeeded: "
        + command("retry", job)
        + (job.reused() == null ? "" : "\nAfter a new release, run the job again instead.");
  }

  private JobFacts await(JobFacts first, Duration limit, @Nullable JobOutputs outputs) {
    ProgressLines lines = new ProgressLines(err, "");
    lines.accept("Job %s goes on if you stop this command.".formatted(first.job()));
    Deadline end = Deadline.after(limit);
    JobFacts job = first;
    while (!job.hasEnded()) {
      if (end.isOver()) {
        throw new RefusedException(
            "job %s has not ended after %d s: %s"
                .formatted(job.job(), limit.toSeconds(), counts(job)));
      }
      try {
        job = jobs().await(job.job(), PROGRESS_EVERY);
        lines.accept(
            ProgressBar.of((double) (job.succeeded() + job.failed()) / job.items())
                + " "
                + counts(job));
        if (outputs != null && !job.hasEnded()) {
          fetchEnded(job, outputs, end);
          // The job may have ended in time, during a long download.
          job = end.isOver() ? jobs().status(job.job()) : job;
        }
      } catch (RefusedException e) {
        if (!JobClient.isPassing(e)) {
          throw e;
        }
        lines.accept("Waiting for the fleet: " + line(String.valueOf(e.getMessage())));
      }
    }
    return job;
  }

  private void fetchEnded(JobFacts job, JobOutputs outputs, Deadline end) {
    var _ =
        ProgressLines.during(
            err,
            "",
            status -> {
              outputs.fetchEnded(job, end, status);
              return job;
            });
  }

  private String details(JobFacts job) {
    List<String> lines = new ArrayList<>(List.of(summary(job)));
    List<JobItemFacts> failures = Objects.requireNonNullElse(job.failures(), List.of());
    for (JobItemFacts failure : failures) {
      lines.add(
          "  %s (task %s): %s"
              .formatted(
                  TerminalText.line(failure.item()), failure.task(), line(failure.reason())));
      logEnd(client, new TaskId(failure.task()))
          .forEach(text -> lines.add("    | " + TerminalText.line(text)));
    }
    if (job.failed() > failures.size()) {
      lines.add("To list all failures: %s --state failed".formatted(command("items", job)));
    }
    if (job.hasEnded() && !job.hasSucceeded()) {
      lines.add(retryAdvice(job));
    }
    return String.join("\n", lines);
  }

  /** The last lines of a task's log. */
  static List<String> logEnd(FleetClient client, TaskId task) {
    try {
      return client.log(task, LOG_END).map(TasksApi.LogLineFacts::line).toList();
    } catch (RefusedException e) {
      // An item that was refused has no task.
      return ApiError.NOT_FOUND.caused(e)
          ? List.of()
          : List.of("(no log: %s)".formatted(e.getMessage()));
    }
  }

  private String summary(JobFacts job) {
    return "Job %s (%s): %s".formatted(job.job(), job.state(), counts(job));
  }

  private String counts(JobFacts job) {
    return "%d of %d succeeded".formatted(job.succeeded(), job.items())
        + (job.reused() == null
            ? ""
            : " (%d ran, %d reused)".formatted(job.succeeded() - job.reused(), job.reused()))
        + count(job.failed(), "failed")
        + (Boolean.TRUE.equals(job.unplaced())
            ? count(job.running() + job.waiting(), "waiting")
            : count(job.running(), "running") + count(job.waiting(), "not started"))
        + (job.reason().isEmpty() ? "" : "; " + line(job.reason()));
  }

  private static String count(int items, String state) {
    return items == 0 ? "" : ", " + items + " " + state;
  }

  private String line(String message) {
    return TerminalText.line(output.display().message(message));
  }

  private String command(String verb, JobFacts job) {
    return "mycelium job %s %s%s".formatted(verb, job.job(), fleet.asOptions());
  }

  private void print(JobFacts job, Supplier<String> text) {
    out.println(
        output.isForPrograms()
            ? output.one(Json.MAPPER.valueToTree(Resource.of(job.job(), job)))
            : text.get());
    out.flush();
  }
}
