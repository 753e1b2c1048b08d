package io.mycelium.cli.exec;

import io.mycelium.api.TaskId;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.task.ResultPrinter;
import io.mycelium.cli.task.StoredStdout;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.TasksApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Passes a command's log and its standard output on to the streams of this process. */
final class Streams {
  /** Begins a line of the standard output in a log. */
  private static final String STDOUT = "(stdout) ";

  /** Begins the lines in which a node shows the standard output of a failed program. */
  private static final Pattern EXCERPT =
      Pattern.compile(
          "\\((stdout(\\) |, Base64\\) | has \\d+ bytes; )|\\d+ bytes of stdout are left out)");

  private static final Duration LATE_STDOUT = Duration.ofMinutes(1);

  private final FleetCommand command;
  private final Connection fleet;
  private final boolean isLive;

  /** The lines of the last attempt that may repeat its standard output. */
  private final List<String> held = new ArrayList<>();

  private long lastIndex;
  private long attempt;

  /** With {@code isLive}, the standard output is in the log. */
  Streams(FleetCommand command, Connection fleet, boolean isLive) {
    this.command = command;
    this.fleet = fleet;
    this.isLive = isLive;
  }

  /** Prints the new lines of the log; false if there were none. */
  boolean printLog(TaskId task) {
    long before = lastIndex;
    return fleet.outlasting(
        () -> {
          fleet
              .client()
              .logItems(task, LogQuery.ALL.continuedAfter(lastIndex))
              .forEachOrdered(this::print);
          return lastIndex != before;
        });
  }

  private void print(Resource item) {
    long index = Long.parseLong(item.name());
    if (index <= lastIndex) {
      return;
    }
    lastIndex = index;
    TasksApi.LogLineFacts facts = item.as(TasksApi.LogLineFacts.class);
    if (facts.attempt() != attempt && attempt != 0) {
      held.clear();
      command.note("mycelium: the command has started again, as attempt " + facts.attempt());
    }
    attempt = facts.attempt();
    String line = facts.line();
    if (isLive && line.startsWith(STDOUT)) {
      var _ = command.print(line.substring(STDOUT.length()));
    } else if (!isLive && EXCERPT.matcher(line).lookingAt()) {
      held.add(line);
    } else {
      command.note(line);
    }
  }

  /** Prints the standard output of an ended task, unless the log has done that. */
  void printResult(Task task) {
    ResultPrinter printer = new ResultPrinter(command.line(), command.fleet, fleet.client().api());
    if (task.hasSucceeded()) {
      held.forEach(command::note);
      if (task.result().length > 0 || ResultPrinter.fileOf(task).isPresent()) {
        var _ = printer.print(task);
      }
    } else if (!held.isEmpty()) {
      Supplier<Task> again =
          () -> fleet.outlasting(() -> fleet.client().await(task.id(), Duration.ZERO));
      printer.printStdout(
          task, new StoredStdout(attempt, command.fleet).await(task, again, LATE_STDOUT));
    }
    if (command.out().checkError()) {
      throw new RefusedException("the standard output could not be written");
    }
  }
}
