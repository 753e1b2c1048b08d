package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.TaskId;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.ProgressBar;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.Table;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.JobClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Waits until a task is over, also while the fleet does not answer. */
public final class TaskWaiting {
  /** A wait ends at once with its task, and otherwise after this time, to show progress. */
  private static final Duration PROGRESS_EVERY = Duration.ofSeconds(1);

  private static final Duration RETRY_AFTER = Duration.ofMillis(200);

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  @Option(names = "--wait", description = "Waits for the outcome.")
  private boolean wait;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "The timeout in seconds (default: ${DEFAULT-VALUE}).",
      converter = SecondsConverter.class,
      defaultValue = "300")
  private Duration limit = Duration.ZERO;

  /** For picocli, which sets the options. */
  public TaskWaiting() {}

  /** For a command that always waits. */
  public TaskWaiting(Duration limit, CommandSpec command) {
    this.limit = limit;
    this.command = command;
  }

  public boolean isWanted() {
    return wait;
  }

  public Duration limit() {
    return limit;
  }

  /** Submits a task, and waits for it as {@link #await} does. */
  public JsonNode run(
      ApiClient client, TaskSubmission task, Unfinished unfinished, PrintWriter err) {
    FleetClient fleet = new FleetClient(client);
    // The timeout counts from the task's start time.
    Instant at = TaskOptionTable.AT.read(task.options()).orElse(null);
    long delayMs =
        at == null
            ? 0
            : Math.clamp(
                at.toEpochMilli() - InstantSource.system().millis(),
                0,
                Work.MAX_TIME_LIMIT.toMillis());
    Duration atMost = limit.plusMillis(delayMs);
    long end = System.nanoTime() + atMost.toNanos();
    Task first =
        unfinished.submitting(
            err, () -> untilDecided(new Deadline(end), err, () -> fleet.run(task, turn(end))));
    return first.hasEnded()
        ? first.json()
        : unfinished.during(err, () -> follow(first, fleet, end, atMost, err));
  }

  /** Repeats a submission that the fleet may have got, until it answers or the time is over. */
  public static Task untilDecided(Deadline end, PrintWriter err, Supplier<Task> submission) {
    try {
      return submission.get();
    } catch (UndecidedException first) {
      try {
        return again(first, end, err, submission);
      } catch (RefusedException e) {
        // A node that can't be reached says nothing about the first request.
        throw e.code().isEmpty() || JobClient.isPassing(e) ? first : e;
      }
    }
  }

  /** Shows the task's progress until it ends, and prints the notice if the command ends first. */
  JsonNode await(ApiClient client, TaskId task, Unfinished unfinished, PrintWriter err) {
    return unfinished.during(err, () -> await(client, task, err));
  }

  /** The same for a caller that deals with a task which is late; refused when the time is over. */
  public JsonNode await(ApiClient client, TaskId task, PrintWriter err) {
    FleetClient fleet = new FleetClient(client);
    long end = System.nanoTime() + limit.toNanos();
    return follow(next(task, fleet, end, err), fleet, end, limit, err);
  }

  private JsonNode follow(
      Task first, FleetClient fleet, long end, Duration atMost, PrintWriter err) {
    TaskId id = first.id();
    String shown = "";
    Task task = first;
    while (!task.hasEnded()) {
      String line = progress(task.facts(TaskStatusFacts.Summary.class));
      if (!line.equals(shown)) {
        err.println(line);
        err.flush();
        shown = line;
      }
      if (System.nanoTime() - end > 0) {
        throw new RefusedException(
            "task %s is %s after %d s%s"
                .formatted(
                    id,
                    task.state(),
                    atMost.toSeconds(),
                    task.reason().isEmpty() ? "" : ": " + task.reason()));
      }
      task = next(id, fleet, end, err);
    }
    return task.json();
  }

  /** The task after one turn of waiting, or as soon as the fleet answers again. */
  private static Task next(TaskId id, FleetClient fleet, long endNanos, PrintWriter err) {
    Supplier<Task> request = () -> fleet.await(id, turn(endNanos));
    try {
      return request.get();
    } catch (RefusedException e) {
      return again(e, new Deadline(endNanos), err, request);
    }
  }

  /** Repeats a request while its failures may pass, and throws the last one. */
  static <T> T again(RefusedException first, Deadline end, PrintWriter err, Supplier<T> request) {
    ProgressLines lines = new ProgressLines(err, "Waiting for the fleet: ");
    RefusedException last = first;
    while (JobClient.isPassing(last) && !end.isOver()) {
      lines.accept(TerminalText.line(String.valueOf(last.getMessage())));
      // A node that refuses as overloaded answers at once.
      Polling.pause(RETRY_AFTER);
      try {
        return request.get();
      } catch (RefusedException e) {
        last = e;
      }
    }
    throw last;
  }

  private static Duration turn(long endNanos) {
    return Duration.ofNanos(Math.clamp(endNanos - System.nanoTime(), 0, PROGRESS_EVERY.toNanos()));
  }

  private String progress(TaskStatusFacts.Summary task) {
    String reason = task.reason().lines().findFirst().orElse("");
    return ProgressBar.of(task.progress())
        + " "
        + task.state()
        + " "
        + TerminalText.line(Table.shortened(Display.of(command).message(reason)));
  }
}
