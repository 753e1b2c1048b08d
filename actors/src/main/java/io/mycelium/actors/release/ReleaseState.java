package io.mycelium.actors.release;

import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.version.ReplayGuard;
import io.mycelium.actors.version.VersionObservation;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Folding;
import io.mycelium.runtime.version.Rollout;
import io.mycelium.runtime.version.SeenEvidence;
import io.mycelium.runtime.version.UpdateRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of {@link ReleaseActor}.
 *
 * @param rules the rules by which versions are chosen
 * @param rollout the last rollout; null before the first
 * @param evidence the nodes' observations, oldest first
 * @param witnesses the latest observation of each signing node, against replays; newest last
 */
@EventType(name = "release.state", version = 6, replayedUpTo = 5)
public record ReleaseState(
    UpdateRules rules,
    @Nullable Rollout rollout,
    List<SeenEvidence> evidence,
    List<ReplayGuard> witnesses)
    implements Folding<ReleaseEvent, ReleaseState> {
  /** The most evidence that is kept. */
  static final int MAX_EVIDENCE = 256;

  /**
   * The most nodes whose latest observation is tracked; beyond that, the node with the oldest one
   * is dropped.
   */
  static final int MAX_WITNESSES = 256;

  /** The state before the first event. */
  public static final ReleaseState EMPTY =
      new ReleaseState(UpdateRules.NONE, null, List.of(), List.of());

  /** The codec of snapshots. */
  public static final EventCodec<ReleaseState> STORED = EventCodec.of(ReleaseState.class);

  /** Copies the lists. */
  public ReleaseState {
    evidence = List.copyOf(evidence);
    witnesses = List.copyOf(witnesses);
  }

  /** Whether a rollout is under way. */
  public boolean isRollingOut() {
    return rollout != null && !rollout.stage().isFinal();
  }

  /** The signed evidence that ranks versions, without failures of a version that is settled on. */
  public List<SeenEvidence> counting() {
    return evidence.stream()
        .filter(SeenEvidence::signed)
        .filter(seen -> seen.evidence().passed() || !rules.hasSettledOn(seen.evidence().version()))
        .toList();
  }

  @Override
  public ReleaseState after(ReleaseEvent event) {
    return switch (event) {
      case ReleaseEvent.PolicySet(var policy) -> with(rules.with(policy, rules.windows()));
      case ReleaseEvent.WindowsSet(var windows) -> with(rules.with(rules.policy(), windows));
      case ReleaseEvent.CurrentMoved(var version, var reason) -> with(rules.at(version));
      case ReleaseEvent.Pinned(var version, var node) -> with(rules.withPin(node, version));
      case ReleaseEvent.Unpinned(var node) -> with(rules.withPin(node, null));
      case ReleaseEvent.RolloutStarted(var from, var to, var plan, long at) ->
          with(
              Rollout.planned(from, to, plan, at, rollout == null ? List.of() : rollout.courses()));
      case ReleaseEvent.RolloutWavesSet(var waves) ->
          rollout == null ? this : with(rollout.through(waves));
      case ReleaseEvent.RolloutMoved(var stage, long at, var reason) -> moved(stage, at, reason);
      case ReleaseEvent.RolloutEnded(var stage, long at, var reason) -> moved(stage, at, reason);
      case ReleaseEvent.RolloutAbortRequested() -> rollout == null ? this : with(rollout.aborted());
      case ReleaseEvent.EvidenceSeen seen -> seen(seen);
    };
  }

  private ReleaseState with(UpdateRules other) {
    return new ReleaseState(other, rollout, evidence, witnesses);
  }

  /** Sets the rollout and copies its trial into the rules, since nodes receive only the rules. */
  private ReleaseState with(Rollout other) {
    return new ReleaseState(rules.trying(other.trial()), other, evidence, witnesses);
  }

  /** The moment of a node's latest signed observation. */
  Optional<VersionObservation.Moment> lastOf(NodeId node) {
    return witnesses.stream()
        .filter(witness -> witness.node().equals(node))
        .findFirst()
        .map(ReplayGuard::last);
  }

  private ReleaseState moved(Rollout.Stage stage, long at, String reason) {
    Rollout before = rollout;
    if (before == null) {
      return this;
    }
    UpdateRules after =
        switch (stage) {
          case PROMOTING -> rules.at(before.to());
          case ROLLING_BACK -> rules.at(before.from());
          case PLANNED, CANARY, SOAK, DONE, ROLLED_BACK, ABORTED -> rules;
        };
    return with(after).with(before.moved(stage, at, reason));
  }

  private ReleaseState seen(ReleaseEvent.EvidenceSeen event) {
    VersionObservation sighting = event.sighting();
    List<SeenEvidence> more = new ArrayList<>(evidence);
    more.add(
        new SeenEvidence(sighting.evidence(), event.isSigned(), sighting.moment().atEpochMs()));
    List<ReplayGuard> heard = new ArrayList<>(witnesses);
    if (event.isSigned()) {
      heard.removeIf(witness -> witness.node().equals(sighting.node()));
      heard.add(new ReplayGuard(sighting.node(), sighting.moment()));
    }
    ReleaseState after =
        new ReleaseState(rules, rollout, last(more, MAX_EVIDENCE), last(heard, MAX_WITNESSES));
    return rollout == null ? after : after.with(rollout.seen(sighting.evidence()));
  }

  private static <T> List<T> last(List<T> all, int most) {
    return all.subList(Math.max(0, all.size() - most), all.size());
  }
}
