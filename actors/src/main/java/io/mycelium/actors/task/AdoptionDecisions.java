package io.mycelium.actors.task;

import io.mycelium.actors.instance.AdoptionTerms;
import io.mycelium.actors.instance.AttemptOffer;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.runtime.event.StoredWait;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which an attempt outlives its node's incarnation, as pure functions of one moment.
 *
 * <p>INVARIANT: a paused program resumes only after {@link TaskEvent.Adopted}, and that follows
 * only from {@link TaskState.Paused}. So the length of a wait decides how much work is repeated,
 * and never whether two attempts run at once. The exception is the hold of {@code on-cut-off}.
 *
 * @param setting the fleet's {@code lost-after}
 * @param uptime as in {@link AdoptionPorts}
 */
record AdoptionDecisions(
    Optional<Duration> setting, Instant now, Duration uptime, Predicate<NodeId> isMember) {

  /** How long after its deadline a wait goes on while no other node could take the task. */
  static final Duration MAX_OVERTIME = Duration.ofHours(1);

  /** A loss is detected within this time, so a node that was silent for longer still ran. */
  private static final Duration MAX_SILENCE = Duration.ofSeconds(45);

  private static final String MEMBERS_AWAY = "the fleet's members were away";

  /** The terms of an attempt's start; null if the attempt must end with its incarnation. */
  @Nullable AdoptionTerms terms(TaskState.Running running) {
    KeptProgram program = running.program();
    Duration lostAfter = LostAfter.of(running.order(), setting);
    if (program != null && program.adopted()) {
      return new AdoptionTerms(lostAfter, program.token());
    }
    Work work = running.order().body().work();
    return Duration.ZERO.equals(lostAfter)
            || work.options().batch() != null
            || work.onCutOff() instanceof Work.OnCutOff.Offline
        ? null
        : new AdoptionTerms(lostAfter, null);
  }

  /** The attempt's own incarnation declares it adoptable, or announces its restart. */
  List<TaskEvent> declared(TaskState.Running running, String token, boolean restarting) {
    KeptProgram known = running.program();
    boolean isNews =
        known == null || (restarting && !known.restarting() && known.token().equals(token));
    return isNews && terms(running) != null
        ? List.of(new TaskEvent.Adoptable(running.attempt(), token, restarting, now))
        : List.of();
  }

  /** Whether the node must keep what it offers, because the task may still want it. */
  static boolean wants(TaskState state, NodeId node, AttemptOffer offer) {
    TaskState last = state instanceof TaskState.Paused paused ? paused.last() : state;
    if (!(last instanceof TaskState.Running running)
        || !TaskDecisions.runsOn(running, offer.attempt(), node)) {
      return false;
    }
    KeptProgram program = running.program();
    return program == null
        ? offer.incarnation() == running.incarnation() && AttemptOffer.isToken(offer.token())
        : program.token().equals(offer.token());
  }

  /**
   * Pauses or ends the attempt of an incarnation that has ended.
   *
   * @param began when the attempt began to run
   * @param silence as in {@link #paused}
   */
  List<TaskEvent> nodeEnded(
      TaskState state,
      TaskCommand.NodeEnded ended,
      Instant began,
      Duration silence,
      FleetView view) {
    if (isSuperseded(state, ended.incarnation())) {
      return List.of();
    }
    if (state instanceof TaskState.Running running
        && running.attempt() == ended.attempt()
        && !running.cancelling()) {
      List<TaskEvent> pause = paused(running, ended.orderly(), silence);
      if (!pause.isEmpty()) {
        return pause;
      }
      // An attempt on a member may have crashed that member, and must not do so for ever.
      if (!ended.orderly() && hasJustStartedAfter(began) && !isMember.test(running.node())) {
        return lostWithoutMembers(running, view);
      }
    }
    return TaskDecisions.nodeEnded(state, ended, view);
  }

  private static List<TaskEvent> lostWithoutMembers(TaskState.Running running, FleetView view) {
    String reason =
        "its node was lost while %s; the attempt does not count".formatted(MEMBERS_AWAY);
    List<TaskEvent> lost = TaskDecisions.lost(running, running.attempt(), reason, true);
    return TaskDecisions.andPlaced(
        running,
        CutOffDecisions.andHeld(running, lost),
        TaskDecisions.withoutItsNode(running, view));
  }

  /**
   * The attempt's incarnation has ended; empty if the attempt is lost with it.
   *
   * @param stopped whether the node was stopped on purpose, which ends its programs unless it has
   *     announced a restart
   * @param silence how long its runner has not answered, which does not add to the program's age
   */
  List<TaskEvent> paused(TaskState.Running running, boolean stopped, Duration silence) {
    KeptProgram program = running.program();
    Duration lostAfter = LostAfter.of(running.order(), setting);
    if (program == null
        || running.cancelling()
        || Duration.ZERO.equals(lostAfter)
        || (stopped && !program.restarting())) {
      return List.of();
    }
    boolean counts = !program.restarting() && !hasJustStartedAfter(program.since());
    String excuse = program.restarting() ? "its node was restarted on purpose" : MEMBERS_AWAY;
    Duration ran = program.ranUntil(now.minus(Collections.min(List.of(silence, MAX_SILENCE))));
    Duration wait =
        Collections.max(
            List.of(
                new AdoptionTerms(lostAfter, null).waitAfter(ran),
                counts ? Duration.ZERO : AdoptionTerms.RESTART_WAIT,
                CutOffDecisions.hold(running.order().body())));
    return List.of(
        new TaskEvent.Paused(
            running.attempt(),
            counts ? "its node was lost" : excuse,
            ran,
            now,
            now.plus(wait),
            counts));
  }

  /** Whether the fleet was without members after this time, and until a moment ago. */
  private boolean hasJustStartedAfter(Instant time) {
    return uptime.compareTo(AdoptionTerms.RESTART_WAIT) < 0 && now.minus(uptime).isAfter(time);
  }

  /**
   * Extends or ends the wait for a node that has not returned.
   *
   * @param mayRun whether the time of {@code on-cut-off} may not be over yet
   */
  List<TaskEvent> waited(TaskState.Paused paused, boolean mayRun, FleetView view) {
    TaskEvent.Paused pause = paused.pause();
    if (hasJustStartedAfter(pause.at())) {
      Instant least = now.plus(AdoptionTerms.RESTART_WAIT);
      Instant until =
          lasts(pause, Duration.ZERO) && pause.until().isAfter(least) ? pause.until() : least;
      return List.of(
          new TaskEvent.Paused(pause.attempt(), MEMBERS_AWAY, pause.ran(), now, until, false));
    }
    if (mayRun
        || lasts(pause, Duration.ZERO)
        || (lasts(pause, MAX_OVERTIME) && !fitsElsewhere(paused, view))) {
      return List.of();
    }
    String why =
        pause.until().isAfter(pause.at())
            ? "the node did not return in time"
            : "its program had run too briefly to be waited for";
    return lost(paused, why, false, view);
  }

  /** Repeats the wait for a node that had returned, and has been silent again for this time. */
  List<TaskEvent> awayAgain(TaskEvent.Paused pause, Duration silent) {
    Instant left = now.minus(silent);
    Instant until = left.plus(Duration.between(pause.at(), pause.until()));
    return List.of(
        new TaskEvent.Paused(
            pause.attempt(), pause.reason(), pause.ran(), left, until, pause.counts()));
  }

  private boolean lasts(TaskEvent.Paused pause, Duration longer) {
    Instant end = pause.until().plus(longer);
    return end.isAfter(pause.at())
        && StoredWait.lasts(
            end.toEpochMilli(), now.toEpochMilli(), Duration.between(pause.at(), end));
  }

  private static boolean fitsElsewhere(TaskState.Paused paused, FleetView view) {
    FleetView others = view.without(paused.node(), Long.MAX_VALUE).with(FleetView.Load.NONE);
    return Placement.of(paused.order().task(), paused.order().body(), others, Set.of())
        instanceof Placement.Here;
  }

  /** Ends the wait with the loss of the attempt; {@code mayRun} as in {@link #waited}. */
  List<TaskEvent> lost(TaskState.Paused paused, String why, boolean mayRun, FleetView view) {
    TaskEvent.Paused pause = paused.pause();
    // A program may bring down its member's whole machine, and must not do so for ever.
    boolean counts =
        pause.counts()
            || (paused.attempt() > TaskDecisions.MAX_ATTEMPTS && isMember.test(paused.node()));
    String reason =
        "%s, and %s%s".formatted(pause.reason(), why, counts ? "" : "; the attempt does not count");
    List<TaskEvent> lost = TaskDecisions.lost(paused, paused.attempt(), reason, !counts);
    return TaskDecisions.andPlaced(
        paused,
        mayRun ? CutOffDecisions.andHeld(paused.last(), lost) : lost,
        TaskDecisions.withoutItsNode(paused, view));
  }

  /** Whether a message about this incarnation is from before the attempt's pause or adoption. */
  private static boolean isSuperseded(TaskState state, long incarnation) {
    return state instanceof TaskState.Paused
        || (state instanceof TaskState.Running running
            && running.program() != null
            && incarnation < running.incarnation());
  }

  /** Whether an adoptable attempt has replaced this lease by one on a later slot. */
  static boolean isSuperseded(TaskState state, Lease lease) {
    return isSuperseded(state, lease.incarnation())
        || (state instanceof TaskState.Running running
            && running.program() != null
            && running.names(lease.component())
            && running.leases().stream()
                .anyMatch(
                    held ->
                        held.component().equals(lease.component())
                            && held.generation() > lease.generation()));
  }

  /** The version that the paused attempt had for a need; null while it was replacing that one. */
  static @Nullable Version versionFor(TaskState.Paused paused, NetworkTask.Need need) {
    return paused.last().leases().stream()
        .filter(need::isMetBy)
        .map(Lease::version)
        .findFirst()
        .orElse(null);
  }
}
