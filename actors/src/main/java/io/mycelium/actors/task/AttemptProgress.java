package io.mycelium.actors.task;

import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.ComponentId;
import io.mycelium.runtime.health.Health;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The unstored facts of the current attempt; after a recovery, the task asks for them again. */
final class AttemptProgress {
  private final long attempt;
  private final Map<ComponentId, LeaseReply.Granted> grants = new LinkedHashMap<>();
  private final Map<ComponentId, Double> prepared = new LinkedHashMap<>();
  private final LostLeases lost = new LostLeases();
  private long sinceNanos;
  private boolean answered;
  private boolean queued;
  private long awaitedBytes;
  private boolean refused;
  private boolean atVersionLimit;
  private String detail = "";
  private String status = "";
  private double fraction;
  private @Nullable Health health;

  /** When the runner was first asked since its last report; null if no answer is due. */
  private @Nullable Long askedNanos;

  AttemptProgress(long attempt, long nowNanos) {
    this.attempt = attempt;
    this.sinceNanos = nowNanos;
  }

  long attempt() {
    return attempt;
  }

  /** Starts to measure a new phase of the attempt. */
  void phaseStarted(long nowNanos) {
    sinceNanos = nowNanos;
    fraction = 0;
    detail = "";
  }

  boolean longerThan(Duration limit, long nowNanos) {
    return nowNanos - sinceNanos >= limit.toNanos();
  }

  /** The events that end an attempt which has run, stopped or waited for too long; else none. */
  List<TaskEvent> expired(
      TaskState.Running running, TaskSettings settings, FleetView view, long nowNanos) {
    if (running.cancelling() && longerThan(settings.cancelGrace(), nowNanos)) {
      return TaskDecisions.notStopped(running, settings.cancelGrace());
    }
    if (!running.cancelling() && !queued && longerThan(running.timeLeft(), nowNanos)) {
      return TaskDecisions.outOfTime(running);
    }
    return lost.overdue(settings.prepareLimit(), nowNanos)
        .map(why -> TaskDecisions.lostAndPlaced(running, attempt, why, view))
        .orElse(List.of());
  }

  void granted(LeaseReply.Granted granted) {
    answered = true;
    grants.put(granted.lease().component(), granted);
    lost.replaced(granted.lease().component());
  }

  boolean isGranted(NetworkTask.Need need) {
    LeaseReply.Granted granted = grants.get(need.component());
    return granted != null && need.isMetBy(granted.lease());
  }

  /** Records the loss of a replaceable lease; false if the loss is already known. */
  boolean lost(Lease lease, String why, long nowNanos) {
    forget(lease);
    return lost.add(lease, why, nowNanos);
  }

  /** Drops the grant of a lease that has ended. */
  void forget(Lease lease) {
    grants.values().removeIf(granted -> granted.lease().equals(lease));
  }

  /** The lost leases that can be acquired again. */
  LostLeases lost() {
    return lost;
  }

  List<Lease> leases(List<NetworkTask.Need> needs) {
    List<Lease> leases = new ArrayList<>();
    for (NetworkTask.Need need : needs) {
      LeaseReply.Granted granted = grants.get(need.component());
      if (granted != null) {
        leases.add(granted.lease());
      }
    }
    return leases;
  }

  /** The runner of the component that runs the operation; null while its lease is not granted. */
  @Nullable ActorRef<RunnerCommand> runner(NetworkTask body) {
    LeaseReply.Granted granted = grants.get(body.loads().getFirst().component());
    return granted == null ? null : granted.runner();
  }

  void runnerAsked(long nowNanos) {
    if (askedNanos == null) {
      askedNanos = nowNanos;
    }
  }

  void endSilence() {
    askedNanos = null;
  }

  /** How long the runner has owed an answer. A time in which nobody asked is no silence. */
  Duration silence(long nowNanos) {
    return askedNanos == null ? Duration.ZERO : Duration.ofNanos(nowNanos - askedNanos);
  }

  boolean answered() {
    return answered;
  }

  /** The human-readable status; a missing lease takes precedence over the attempt's own message. */
  String detail() {
    return lost.isEmpty() ? detail : "without " + lost;
  }

  double fraction() {
    return fraction;
  }

  void detail(String text) {
    answered = true;
    detail = text;
  }

  void preparing(ComponentId component, String phase, double reached) {
    answered = true;
    progress(reached, "%s: %s".formatted(component, phase));
    prepared.merge(component, fraction, Math::max);
  }

  /** A number that grows whenever the preparation of any component advances. */
  double prepared() {
    return prepared.values().stream().mapToDouble(Double::doubleValue).sum();
  }

  void progress(double reached, String message) {
    fraction = Double.isNaN(reached) ? fraction : Math.clamp(reached, 0.0, 1.0);
    detail = message;
  }

  /** Takes a runner's report; true if it ends a wait for room, and so starts the clock. */
  boolean progress(RunnerReport.Progress report, long nowNanos) {
    progress(report.fraction(), report.message());
    status = report.status();
    health = report.health();
    boolean started = queued && !report.queued();
    queued = report.queued();
    awaitedBytes = report.awaitedBytes();
    if (started) {
      sinceNanos = nowNanos;
    }
    return started;
  }

  /** Whether the attempt waits on its node for processors or memory. */
  boolean isQueued() {
    return queued;
  }

  long awaitedBytes() {
    return awaitedBytes;
  }

  /** An instance has refused a lease. */
  void refused(String text) {
    detail(text);
    refused = true;
  }

  /** Notes whether the node is at its limit of versions; the time to prepare starts after that. */
  void versionLimit(LeaseReply reply, long nowNanos) {
    boolean reached = reply instanceof LeaseReply.Refused refusal && refusal.versionLimit();
    if (atVersionLimit && !reached) {
      sinceNanos = nowNanos;
    }
    atVersionLimit = reached;
  }

  boolean isAtVersionLimit() {
    return atVersionLimit;
  }

  /** The events that end or move an attempt which does not get its leases; else none. */
  List<TaskEvent> unprepared(
      TaskState.Placed placed, Duration limit, FleetView view, long nowNanos) {
    boolean overdue = longerThan(limit, nowNanos);
    if (atVersionLimit) {
      return RoomMoves.atVersionLimit(placed, overdue, view);
    }
    if (overdue) {
      return TaskDecisions.lost(
          placed, attempt, "not prepared within %s; %s".formatted(limit, detail()));
    }
    return refused ? RoomMoves.afterRefusal(placed, view) : List.of();
  }

  @Nullable Health health() {
    return health;
  }

  String status() {
    return status;
  }
}
