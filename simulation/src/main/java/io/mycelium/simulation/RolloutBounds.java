package io.mycelium.simulation;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.release.PolicyCache;
import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.ReleaseEvent;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.audit.retention.Retained;
import io.mycelium.runtime.lifecycle.Releases;
import io.mycelium.runtime.version.Evidence;
import io.mycelium.runtime.version.Rollout;
import io.mycelium.runtime.version.UpdateRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Follows from the events alone which versions each node may take, and checks the product's choices
 * and the stages of each rollout against that.
 */
final class RolloutBounds {
  private static final String INVARIANT = "ROLLOUT_BOUNDS";

  /** The age of rules that a node takes for fresh; its pauses do not count. */
  private static final long FRESH_MS = 2 * PolicyCache.MAX_AGE.toMillis();

  private final World world;
  private final Map<String, Course> courses = new HashMap<>();

  /** All nodes may take versions up to {@code current}, the admitted ones up to {@code trial}. */
  private record Bound(long sinceMs, Version current, Version trial, List<NodeId> admitted) {
    boolean allows(NodeId node, Version version) {
      return version.compareTo(current) <= 0
          || (admitted.contains(node) && version.compareTo(trial) <= 0);
    }
  }

  /** The bounds of one component so far, and the facts of its last rollout. */
  private final class Course {
    private final List<Bound> bounds = new ArrayList<>();
    private final List<NodeId> admitted = new ArrayList<>();
    private ReleaseEvent.@Nullable RolloutStarted started;
    private List<List<NodeId>> waves = List.of();
    private Rollout.Stage stage = Rollout.Stage.PLANNED;
    private boolean isProven;
    private boolean isBroken;

    void add(String id, ReleaseEvent event) {
      switch (event) {
        case ReleaseEvent.CurrentMoved moved -> allow(moved.version(), moved.version());
        case ReleaseEvent.RolloutStarted next -> {
          started = next;
          stage = Rollout.Stage.PLANNED;
          isProven = false;
          isBroken = false;
        }
        case ReleaseEvent.RolloutWavesSet set -> waves = set.waves().groups();
        case ReleaseEvent.RolloutAbortRequested _ -> isBroken = true;
        case ReleaseEvent.EvidenceSeen seen -> {
          Evidence evidence = seen.sighting().evidence();
          isBroken |= !evidence.passed();
          isProven |= Objects.requireNonNull(started).plan().canaries().contains(evidence.node());
        }
        case ReleaseEvent.RolloutMoved moved -> move(id, moved.stage());
        case ReleaseEvent.RolloutEnded ended -> move(id, ended.stage());
        default -> {}
      }
    }

    /** Every plan has one canary, one wave and no error budget. */
    private void move(String id, Rollout.Stage next) {
      ReleaseEvent.RolloutStarted rollout = Objects.requireNonNull(started);
      boolean isForAll = next == Rollout.Stage.PROMOTING || next == Rollout.Stage.DONE;
      world.safety.require(
          !(isForAll || next == Rollout.Stage.SOAK) || (isProven && !isBroken),
          INVARIANT,
          () -> "%s reaches %s without a sound canary, or after an abort".formatted(id, next));
      if (next == Rollout.Stage.SOAK && stage == next) {
        admitted.addAll(waves.getFirst());
      } else if (next == Rollout.Stage.CANARY || next == Rollout.Stage.SOAK) {
        admitted.addAll(rollout.plan().canaries());
      } else {
        admitted.clear();
      }
      stage = next;
      allow(isForAll ? rollout.to() : rollout.from(), rollout.to());
    }

    private void allow(Version current, Version trial) {
      bounds.add(new Bound(world.time.millis(), current, trial, List.copyOf(admitted)));
    }

    boolean hasAllowed(NodeId node, Version version, long sinceMs) {
      for (Bound bound : bounds.reversed()) {
        if (bound.allows(node, version)) {
          return true;
        }
        if (bound.sinceMs() <= sinceMs) {
          return false;
        }
      }
      return false;
    }
  }

  RolloutBounds(World world) {
    this.world = world;
  }

  void stored(Envelope event) {
    if (Retained.is(ReleaseActor.KEY, event.persistenceId())) {
      String id = Retained.nameOf(event.persistenceId());
      courses
          .computeIfAbsent(id, _ -> new Course())
          .add(id, ReleaseActor.EVENTS.decode(event.payload()));
    }
  }

  /** Without rules, a node grants no lease, and its choice only compares loaded versions. */
  void chosen(NodeId node, Releases.Release release, PolicyCache.Heard heard) {
    Course course = courses.get(release.component().value());
    long sinceMs = heard.fresh() ? world.time.millis() - FRESH_MS : 0;
    world.safety.require(
        course == null
            || heard.rules().equals(UpdateRules.NONE)
            || course.hasAllowed(node, release.version(), sinceMs),
        INVARIANT,
        () -> "%s takes %s %s".formatted(node, release.component(), release.version()));
  }
}
