package io.mycelium.actors.agent.runner;

import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.health.Health;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** One attempt in a slot: its progress, whether that was reported, and its outcome. */
final class RunnerAttempt {
  private final Lease lease;
  private final boolean erasable;
  private List<Lease> beside;
  private ActorRef<RunnerReport> watcher;

  /** Null while the attempt waits in the runner. */
  private @Nullable RunningTask running;

  private double fraction;
  private String message = "";
  private String status = "";
  private boolean progressChanged;
  private boolean cancelled;
  private boolean queued;
  private boolean givenBack;
  private @Nullable Health health;
  private @Nullable String token;
  private boolean tokenSent;
  private boolean usedState;
  private Duration stopping = Duration.ZERO;
  private Duration ended = Duration.ZERO;
  private @Nullable RunnerReport outcome;

  RunnerAttempt(RunnerCommand.Start start) {
    this.lease = start.lease();
    this.beside = start.beside();
    this.watcher = start.replyTo();
    this.erasable = start.erasable();
  }

  boolean isErasable() {
    return erasable;
  }

  Lease lease() {
    return lease;
  }

  /** The attempt's other leases, as reported by its holder. */
  List<Lease> beside() {
    return beside;
  }

  /** Replaces the attempt's other leases. */
  RunnerAttempt beside(List<Lease> now) {
    beside = now;
    return this;
  }

  /** Whether the attempt was told to stop. */
  boolean isCancelled() {
    return cancelled;
  }

  /** Counts this time if the attempt was told to stop, and returns the sum. */
  Duration stoppingAfter(Duration more) {
    stopping = cancelled ? stopping.plus(more) : stopping;
    return stopping;
  }

  /** Adds this time to that since the attempt's end, and returns the sum. */
  Duration endedFor(Duration more) {
    ended = ended.plus(more);
    return ended;
  }

  /** Records that the attempt runs, with the handle that stops it. */
  void runs(RunningTask now) {
    running = now;
  }

  /** Stops the attempt. */
  void cancel() {
    cancelled = true;
    if (running != null) {
      running.cancel();
    }
  }

  /** Ends the attempt if its program still waits for memory, which only the slot can decide. */
  void giveBack() {
    givenBack = givenBack || (running != null && running.giveBack());
  }

  /** Sends further reports to a new watcher, starting with the current status. */
  void watch(ActorRef<RunnerReport> newWatcher) {
    watcher = newWatcher;
    watcher.tell(outcome == null ? progress() : outcome);
  }

  void progressed(double reached, String text) {
    fraction = reached;
    message = text;
    progressChanged = true;
  }

  /** Reports at once whether the attempt waits for its processors. */
  void queued(boolean waits) {
    if (queued == waits) {
      return;
    }
    queued = waits;
    progressed(0, waits ? "not started: it waits for CPUs of the node (mycelium.cpus)" : "");
    report();
  }

  /** Whether the attempt has a token that no report has named, so that nobody can adopt it. */
  boolean hasUnsentToken() {
    return token != null && !tokenSent;
  }

  /** Notes an update for the next report. */
  void update(AttemptUpdate update) {
    switch (update) {
      case AttemptUpdate.Progress(double reached, String text) -> progressed(reached, text);
      case AttemptUpdate.Status(String json) -> status = json;
      case AttemptUpdate.Declared(String adoptableBy) -> token = adoptableBy;
      case AttemptUpdate.UsedState() -> usedState = true;
      case AttemptUpdate.Checked(int port, boolean healthy, String problem) ->
          health = new Health(port, healthy, problem);
      // The node writes logs to files, and no message carries their lines.
      case AttemptUpdate.Line _ -> {
        return;
      }
    }
    progressChanged = true;
    if (update instanceof AttemptUpdate.Checked) {
      // Connections may be waiting.
      report();
    }
  }

  boolean isGivenBack() {
    return givenBack;
  }

  /** Records the outcome, after sending the pending progress. */
  void end(RunnerReport how) {
    // A task that has not heard the token yet need not store it.
    token = null;
    report();
    outcome = how;
    watcher.tell(how);
  }

  /** Sends the progress if it has changed since the last report. */
  void report() {
    if (progressChanged) {
      progressChanged = false;
      watcher.tell(progress());
    }
  }

  private RunnerReport progress() {
    LeaseHolder holder = lease.holder();
    long bytes = running == null ? 0 : running.awaitedBytes();
    tokenSent = token != null;
    return new RunnerReport.Progress(
        holder.task(),
        holder.attempt(),
        fraction,
        message,
        status,
        queued || bytes > 0,
        health,
        bytes,
        token,
        usedState);
  }
}
