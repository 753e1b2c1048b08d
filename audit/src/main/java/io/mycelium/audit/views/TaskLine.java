package io.mycelium.audit.views;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCipher;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.audit.saved.SavedInput;
import io.mycelium.audit.saved.SavedOutput;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The summary of a task, folded from its events. The list, the time slider and the audit share it.
 *
 * @param node the node of its current or final attempt; empty while it waits for one
 * @param code the stored code of its failure; empty if there is none
 * @param changedMs the time of its last change of state
 */
public record TaskLine(
    Submission submission,
    String state,
    long attempt,
    String node,
    String reason,
    String code,
    long changedMs,
    Earlier earlier) {
  /** The start of the persistence id of every task. */
  public static final String ID_PREFIX = TaskActor.KEY.name() + "|";

  private static final int PAGE = 500;

  /** The states that are not left without a retry. */
  static final Set<String> FINAL = Set.of("succeeded", "failed", "cancelled");

  /**
   * The facts that no later event changes.
   *
   * @param index the index of the submission in the feed
   */
  public record Submission(
      String task,
      long index,
      long timeMs,
      String kind,
      List<String> components,
      String operation) {
    /** Reads what {@link #write} wrote. */
    public static Submission read(SavedInput in) {
      String[] components = new String[in.count()];
      for (int i = 0; i < components.length; i++) {
        components[i] = in.sharedText();
      }
      return new Submission(
          in.text(),
          in.number(),
          in.number(),
          in.sharedText(),
          List.of(components),
          in.sharedText());
    }

    /** Writes this submission. */
    public void write(SavedOutput out) {
      out.each(components, out::sharedText).text(task).number(index).number(timeMs);
      out.sharedText(kind).sharedText(operation);
    }
  }

  /**
   * The facts of a task's earlier attempts.
   *
   * @param nodes the last few nodes that had one, each once, the latest last
   * @param retriedMs the time of the last retry on request; 0 without one
   * @param rounds the last few times that it was open before such a retry
   */
  public record Earlier(List<String> nodes, long retriedMs, List<Round> rounds) {
    private static final int MAX_NODES = 16;
    private static final int MAX_ROUNDS = 16;

    /** Most lines share this value, so that it takes no memory of its own. */
    private static final Earlier NONE = new Earlier(List.of(), 0, List.of());

    private static Earlier read(SavedInput in) {
      List<String> nodes = new ArrayList<>();
      in.each(() -> nodes.add(in.sharedText()));
      long retriedMs = in.number();
      List<Round> rounds = new ArrayList<>();
      in.each(() -> rounds.add(new Round(in.number(), in.number(), in.sharedText())));
      Earlier read = new Earlier(List.copyOf(nodes), retriedMs, List.copyOf(rounds));
      return read.equals(NONE) ? NONE : read;
    }

    private Earlier leaving(String node) {
      if (node.isEmpty()) {
        return this;
      }
      List<String> all = new ArrayList<>(nodes);
      all.remove(node);
      all.add(node);
      int excess = Math.max(0, all.size() - MAX_NODES);
      return new Earlier(List.copyOf(all.subList(excess, all.size())), retriedMs, rounds);
    }

    private Earlier retried(Round last, long timeMs) {
      List<Round> all =
          new ArrayList<>(rounds.subList(rounds.size() < MAX_ROUNDS ? 0 : 1, rounds.size()));
      all.add(last);
      return new Earlier(nodes, timeMs, List.copyOf(all));
    }
  }

  /** The time from a submission or a retry until the task has reached a state. */
  public record Round(long fromMs, long toMs, String state) {}

  /** The time since its submission or its last retry. */
  public Round round() {
    return new Round(Math.max(submission.timeMs(), earlier.retriedMs()), changedMs, state);
  }

  /** A summary without a code or earlier attempts. */
  public TaskLine(
      Submission submission,
      String state,
      long attempt,
      String node,
      String reason,
      long changedMs) {
    this(submission, state, attempt, node, reason, "", changedMs, Earlier.NONE);
  }

  /** Reads what {@link #write} wrote. */
  public static TaskLine read(SavedInput in, Submission submission) {
    return new TaskLine(
        submission,
        in.sharedText(),
        in.number(),
        in.sharedText(),
        in.sharedText(),
        in.sharedText(),
        submission.timeMs() + in.number(),
        Earlier.read(in));
  }

  /** Writes this line without its submission. */
  public void write(SavedOutput out) {
    out.sharedText(state).number(attempt).sharedText(node).sharedText(reason).sharedText(code);
    out.number(changedMs - submission.timeMs());
    out.each(earlier.nodes(), out::sharedText).number(earlier.retriedMs());
    out.each(
        earlier.rounds(),
        round -> out.number(round.fromMs()).number(round.toMs()).sharedText(round.state()));
  }

  /** Replays a task from its own events, up to and including the sequence number {@code upTo}. */
  public static Optional<TaskLine> replay(JournalReader journal, String task, long upTo) {
    Optional<TaskLine> line = Optional.empty();
    long from = 1;
    List<StoredRow> rows;
    do {
      rows = journal.events(ID_PREFIX + task, from, upTo, PAGE);
      for (StoredRow row : rows) {
        line = next(line.orElse(null), row.ordering(), row.envelope());
        from = row.sequenceNr() + 1;
      }
    } while (rows.size() == PAGE);
    return line;
  }

  /** The task of a row as it was before that row, for a view that has dropped the task. */
  public static Optional<TaskLine> before(JournalReader journal, StoredRow row) {
    return row.sequenceNr() == 1
        ? Optional.empty()
        : replay(journal, row.persistenceId().substring(ID_PREFIX.length()), row.sequenceNr() - 1);
  }

  /** A task after the event with this index in the feed; empty without its submission. */
  public static Optional<TaskLine> next(@Nullable TaskLine before, long index, Envelope envelope) {
    TaskEvent event = TaskActor.EVENTS.decode(envelope.payload());
    long timeMs = envelope.time().wallMs();
    return event instanceof TaskEvent.Submitted submitted
        ? Optional.of(of(submitted, index, timeMs))
        : Optional.ofNullable(before).map(line -> line.after(event, timeMs));
  }

  public static TaskLine of(TaskEvent.Submitted event, long index, long timeMs) {
    List<String> components =
        event.body().loads().stream().map(need -> need.component().value().intern()).toList();
    Submission submission =
        new Submission(
            event.task().value(),
            index,
            timeMs,
            kindOf(event.body()),
            List.copyOf(components),
            event.body().work().operation().intern());
    return new TaskLine(submission, "submitted", 0, "", "", timeMs);
  }

  public static String kindOf(NetworkTask body) {
    return switch (body) {
      case NetworkTask.HostVirtualMachine _ -> "host-virtual-machine";
      case NetworkTask.ManageStorage _ -> "manage-storage";
      case NetworkTask.NetworkCoordination _ -> "network-coordination";
      case NetworkTask.RunComponent _ -> "run-component";
    };
  }

  public String task() {
    return submission.task();
  }

  public boolean hasEnded() {
    return FINAL.contains(state);
  }

  public TaskLine after(TaskEvent event, long timeMs) {
    return switch (TaskCipher.withoutMessage(event)) {
      case TaskEvent.Placed placed ->
          new TaskLine(
              submission,
              "placed",
              placed.attempt(),
              placed.node().value().intern(),
              "",
              "",
              timeMs,
              earlier.leaving(node));
      case TaskEvent.Retried retried ->
          waiting(retried.attempt(), "", timeMs, earlier.retried(round(), timeMs));
      case TaskEvent.AttemptLost lost -> waiting(lost.attempt(), lost.reason(), timeMs, earlier);
      case TaskEvent.AttemptFailed failed ->
          waiting(failed.attempt(), failed.reason(), timeMs, earlier);
      case TaskEvent.Running _ -> at("running", "", timeMs);
      case TaskEvent.Paused pause -> at("running", "paused: " + pause.reason(), changedMs);
      case TaskEvent.Adopted _ -> at("running", "", changedMs);
      case TaskEvent.CancelRequested _ -> at("cancelling", "", timeMs);
      case TaskEvent.Succeeded _ -> at("succeeded", "", timeMs);
      case TaskEvent.Failed failed ->
          new TaskLine(
              submission,
              "failed",
              attempt,
              node,
              failed.reason(),
              Objects.requireNonNullElse(failed.code(), "").intern(),
              timeMs,
              earlier);
      case TaskEvent.Cancelled cancelled -> at("cancelled", cancelled.reason(), timeMs);
      case TaskEvent.Submitted _,
          TaskEvent.Rebound _,
          TaskEvent.IsolationRaised _,
          TaskEvent.Held _,
          TaskEvent.Adoptable _,
          TaskEvent.PredecessorSucceeded _,
          TaskEvent.LogKept _,
          TaskEvent.Preferred _,
          TaskEvent.StaleRefused _ ->
          this;
    };
  }

  private TaskLine at(String next, String because, long timeMs) {
    return new TaskLine(submission, next, attempt, node, because, "", timeMs, earlier);
  }

  private TaskLine waiting(long last, String because, long timeMs, Earlier before) {
    return new TaskLine(
        submission, "submitted", last, "", because, "", timeMs, before.leaving(node));
  }
}
