package io.mycelium.actors.release;

import io.mycelium.actors.version.VersionObservation;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Openness;
import io.mycelium.runtime.version.MaintenanceWindow;
import io.mycelium.runtime.version.Rollout;
import io.mycelium.runtime.version.RolloutPlan;
import io.mycelium.runtime.version.UpdatePolicy;
import io.mycelium.runtime.version.Waves;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The events of {@link ReleaseActor}. */
public sealed interface ReleaseEvent {

  /** The component's update policy was set. */
  @EventType(name = "release.policy-set", version = 1)
  record PolicySet(UpdatePolicy policy) implements ReleaseEvent {}

  /** The maintenance windows were set; an empty list allows updates at any time. */
  @EventType(name = "release.windows-set", version = 1)
  record WindowsSet(List<MaintenanceWindow> windows) implements ReleaseEvent {
    /** Copies the list. */
    public WindowsSet {
      windows = List.copyOf(windows);
    }
  }

  /**
   * The fleet's current version has changed.
   *
   * @param reason human-readable
   */
  @EventType(name = "release.current-moved", version = 1)
  record CurrentMoved(Version version, String reason) implements ReleaseEvent {}

  /** The rollout of a version has started. */
  @EventType(name = "release.rollout-started", version = 1, openness = Openness.OPENED)
  record RolloutStarted(Version from, Version to, RolloutPlan plan, long atEpochMs)
      implements ReleaseEvent {}

  /** The rollout that has just started goes through these waves. */
  @EventType(name = "release.rollout-waves-set", version = 1)
  record RolloutWavesSet(Waves waves) implements ReleaseEvent {}

  /** The rollout has reached its next wave, or another stage that is not final. */
  @EventType(name = "release.rollout-moved", version = 1)
  record RolloutMoved(Rollout.Stage stage, long atEpochMs, String reason) implements ReleaseEvent {}

  /** An abort of the rollout was requested. */
  @EventType(name = "release.rollout-abort-requested", version = 1)
  record RolloutAbortRequested() implements ReleaseEvent {}

  /** The rollout has ended in this stage. */
  @EventType(name = "release.rollout-ended", version = 1, openness = Openness.CLOSED)
  record RolloutEnded(Rollout.Stage stage, long atEpochMs, String reason) implements ReleaseEvent {}

  /**
   * A version was seen to work or to fail on a node.
   *
   * @param sighting the node's observation
   * @param signed the observation as the node signed it, for later verification; empty in events
   *     from before nodes signed; must not be modified
   */
  @EventType(name = "release.evidence-seen", version = 2)
  record EvidenceSeen(VersionObservation sighting, byte[] signed) implements ReleaseEvent {
    /** Whether the observing node signed the observation. */
    public boolean isSigned() {
      return signed.length > 0;
    }
  }

  /**
   * The component is pinned to this version.
   *
   * @param node the pinned node; null for every node without a pin of its own
   */
  @EventType(name = "release.pinned", version = 1)
  record Pinned(Version version, @Nullable NodeId node) implements ReleaseEvent {}

  /** A node's pin was removed, or the fleet's if {@code node} is null. */
  @EventType(name = "release.unpinned", version = 1)
  record Unpinned(@Nullable NodeId node) implements ReleaseEvent {}
}
