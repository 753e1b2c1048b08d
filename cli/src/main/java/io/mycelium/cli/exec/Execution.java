package io.mycelium.cli.exec;

import io.mycelium.api.TaskId;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One command, from its submission to its outputs.
 *
 * @param item the file or line that it runs for; empty if it is the only command
 */
record Execution(String item, Invocation invocation, Inputs inputs, TaskSubmission task) {
  /** The exit status for a failure that is not the command's own. */
  static final int NOT_RUN = 255;

  private static final Duration SHORTEST_TURN = Duration.ofMillis(200);
  private static final Duration LONGEST_TURN = Duration.ofSeconds(1);
  private static final Duration SILENT_TURN = Duration.ofSeconds(20);

  /** The parts that all commands of one call share. */
  record Session(
      FleetCommand command,
      Connection fleet,
      OpenCommands open,
      Map<Path, FileTransfers.Stored> stored,
      boolean isLive) {}

  /** The same as the task with this id. */
  Execution named(String id) {
    return new Execution(item, invocation, inputs, CommandOptions.with(task, id, task.input()));
  }

  /** Runs it, and returns its exit status. The streams of an item are printed whole, at its end. */
  int run(Session session) {
    Connection fleet = session.fleet();
    Task accepted = submit(session);
    if (accepted.facts(TaskStatusFacts.Reuse.class).reused()) {
      session.command().note("mycelium: reusing task " + accepted.id());
    }
    Streams streams = new Streams(session.command(), fleet, session.isLive());
    Task ended = await(accepted.id(), session, streams);
    session.open().ended(ended.id());
    Optional<Integer> status;
    try {
      var _ = fleet.bringBack(ended, invocation);
    } finally {
      synchronized (session.open()) {
        status = streams.finish(ended);
      }
    }
    if (status.isEmpty()) {
      session.command().note("mycelium: " + TerminalText.block(Connection.failure(ended), 2));
    }
    return status.orElse(NOT_RUN);
  }

  private Task submit(Session session) {
    List<NamedFile> files = inputs.named(session.stored());
    try {
      return session.fleet().outlasting(() -> session.open().submit(task, files));
    } catch (RefusedException e) {
      if (!ApiError.CONFLICT.caused(e)) {
        throw e;
      }
      // The task may have been started on a terminal and be continued without one, or the reverse.
      byte[] input = invocation.input(inputs.emptyFolders(), !session.isLive());
      TaskSubmission other = CommandOptions.with(task, task.id().value(), input);
      return session.fleet().outlasting(() -> session.open().submit(other, files));
    }
  }

  private Task await(TaskId id, Session session, Streams streams) {
    Connection fleet = session.fleet();
    Duration turn = item.isEmpty() ? SHORTEST_TURN : SILENT_TURN;
    String shown = "";
    while (true) {
      Duration wait = turn;
      Task now = fleet.outlasting(() -> fleet.client().await(id, wait));
      if (now.hasEnded()) {
        return now;
      }
      // Only a wait that lasts is worth a line.
      if (!turn.equals(SHORTEST_TURN) && !now.reason().isEmpty() && !now.reason().equals(shown)) {
        shown = now.reason();
        session
            .command()
            .note(
                "mycelium: task %s is %s: %s".formatted(id, now.state(), TerminalText.line(shown)));
      }
      if (item.isEmpty()) {
        turn = streams.printLog(id) ? SHORTEST_TURN : LONGEST_TURN;
        // As a local command ends with its pipe.
        if (session.isLive() && session.command().out().checkError()) {
          fleet.cancel(id);
        }
      }
    }
  }
}
