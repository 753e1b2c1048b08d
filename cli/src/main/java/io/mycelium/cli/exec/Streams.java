package io.mycelium.cli.exec;

import io.mycelium.api.TaskId;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.output.StandardOutput;
import io.mycelium.cli.task.ResultPrinter;
import io.mycelium.cli.task.StoredStdout;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.TaskStatusFacts;
import io.mycelium.fleet.routes.TaskStatusFacts.LogFile;
import io.mycelium.fleet.routes.TasksApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Passes a command's log and its standard output on to the streams of this process. */
final class Streams {
  /** The copy of a line of the standard output in a log, after the position of its end. */
  private static final Pattern LIVE = Pattern.compile("(?s)\\(live (\\d{1,15})(\\??)\\) (.*)");

  /** Begins the lines in which a node shows the standard output of a failed program. */
  private static final Pattern EXCERPT =
      Pattern.compile(
          "\\((stdout(\\) |, Base64\\) | has \\d+ bytes; )|\\d+ bytes of stdout are left out)");

  /** The command's last line may lack its end. */
  private static final Pattern STATUS =
      Pattern.compile("(?s)(.*)\\(exit status ([1-9]\\d{0,2})\\)");

  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration RETRY_AFTER = Duration.ofMillis(500);

  private final FleetCommand command;
  private final Connection fleet;
  private final boolean isLive;
  private final LivePrint printed;

  /** The lines of the last attempt that may repeat its standard output. */
  private final List<String> held = new ArrayList<>();

  private final Set<String> notices = new HashSet<>();
  private boolean isUnreachable;
  private long lastIndex;
  private long attempt;
  private Optional<Integer> status = Optional.empty();

  /** With {@code isLive}, the standard output is printed from the log if that has a copy. */
  Streams(FleetCommand command, Connection fleet, boolean isLive) {
    this.command = command;
    this.fleet = fleet;
    this.isLive = isLive;
    this.printed = new LivePrint(command);
  }

  /** Prints the new lines of the log; false if there were none. */
  boolean printLog(TaskId task) {
    long before = lastIndex;
    return fleet.outlasting(
        () -> {
          isUnreachable = false;
          fleet
              .client()
              .logItems(task, LogQuery.ALL.continuedAfter(lastIndex))
              .forEachOrdered(this::print);
          return lastIndex != before;
        });
  }

  private void print(Resource item) {
    TasksApi.LogLineFacts facts = item.as(TasksApi.LogLineFacts.class);
    long index = Long.parseLong(item.name());
    boolean isNew = index > lastIndex;
    lastIndex = Math.max(index, lastIndex);
    // A notice may have the index of the line before it.
    String notice = Objects.requireNonNullElse(facts.notice(), "");
    if (!notice.isEmpty()) {
      isUnreachable |= notice.equals(TasksApi.LogLineFacts.UNREACHABLE);
      if (notices.add(facts.line())) {
        command.note("mycelium: " + facts.line());
      }
    } else if (isNew) {
      if (facts.attempt() != attempt && attempt != 0) {
        held.clear();
        printed.restart();
        status = Optional.empty();
        command.note("mycelium: the command has started again, as attempt " + facts.attempt());
      }
      attempt = facts.attempt();
      print(facts.line());
    }
  }

  private void print(String line) {
    Matcher exit = STATUS.matcher(line);
    Matcher live = LIVE.matcher(line);
    if (live.matches()) {
      if (isLive) {
        printed.add(live.group(3), Long.parseLong(live.group(1)), live.group(2).isEmpty());
      }
    } else if (EXCERPT.matcher(line).lookingAt()) {
      held.add(line);
    } else if (exit.matches()) {
      status = Optional.of(Math.min(Execution.NOT_RUN, Integer.parseInt(exit.group(2))));
      if (!exit.group(1).isEmpty()) {
        command.note(exit.group(1));
      }
    } else {
      command.note(line);
    }
  }

  /** Prints the rest of both streams, and returns the command's exit status if it has one. */
  Optional<Integer> finish(Task task) {
    Deadline end = Deadline.after(PATIENCE);
    for (var _ = printLog(task.id()); isUnreachable && !end.isOver(); ) {
      Polling.pause(RETRY_AFTER);
      var _ = printLog(task.id());
    }
    if (task.hasSucceeded()) {
      held.forEach(command::note);
      printResult(task);
    } else if (!held.isEmpty()) {
      Supplier<Task> again =
          () -> fleet.outlasting(() -> fleet.client().await(task.id(), Duration.ZERO));
      LogFile stdout = new StoredStdout(attempt, command.fleet).await(task, again, PATIENCE);
      if (printed.isEmpty()) {
        printer().printStdout(task, stdout);
      } else {
        printRest(
            task, new NamedFile(stdout.name(), stdout.sizeBytes(), stdout.digest()), "--stdout");
      }
    }
    if (command.out().checkError()) {
      throw new RefusedException("the standard output could not be written");
    }
    return task.hasSucceeded()
        ? Optional.of(0)
        : status.filter(
            _ -> task.facts(TaskStatusFacts.Failure.class).code().equals("program-failed"));
  }

  private void printResult(Task task) {
    Optional<NamedFile> file = ResultPrinter.fileOf(task);
    if (printed.isEmpty()) {
      if (task.result().length > 0 || file.isPresent()) {
        var _ = printer().print(task);
      }
    } else if (file.isPresent()) {
      printRest(task, file.get(), "--result");
    } else {
      printRest(task, target -> target.write(task.result()), task.result().length, "--result");
    }
  }

  private void printRest(Task task, NamedFile file, String option) {
    FileTransfers files = fleet.client().files().of(task.id());
    printRest(
        task,
        target -> files.stream(file, target, FileTransfers.Listener.NONE),
        file.sizeBytes(),
        option);
  }

  private void printRest(Task task, StandardOutput.Source whole, long size, String option) {
    printed.finish(
        whole,
        size,
        !notices.isEmpty(),
        "'mycelium task output %s %s'".formatted(task.id(), option));
  }

  private ResultPrinter printer() {
    return new ResultPrinter(command.line(), command.fleet, fleet.client().api());
  }
}
