package io.mycelium.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The fleet's available updates and its rollouts. The node applies the version rules, and drives a
 * rollout once it has started. A call that gets no answer in time throws {@link
 * java.io.UncheckedIOException} and can be repeated.
 */
public interface Updates {
  /** The update policy's decision on a newer version. */
  enum Decision {
    /** The next task uses the newer version. */
    AUTOMATIC,
    /** The newer version is used once a maintenance window opens. */
    WAITING,
    /** The newer version needs a rollout, or a change of the rules. */
    HELD
  }

  /**
   * An available update, and the nodes that it applies to.
   *
   * @param loaded whether these nodes have the old version loaded, and not only on their disks
   */
  record Available(
      ComponentId component,
      Version from,
      Version to,
      Decision decision,
      String reason,
      boolean loaded,
      List<NodeId> nodes) {}

  /**
   * The times and the error budget of a rollout.
   *
   * @param canaryLimit how long the canaries have to run a task on the version
   * @param soak how long the canaries, and then each wave, are monitored
   * @param watch how long the whole fleet is monitored
   */
  record Limits(int errorBudget, Duration canaryLimit, Duration soak, Duration watch) {}

  /**
   * A rollout to be started.
   *
   * @param waves the nodes that follow the canaries, group by group; all other nodes come last
   */
  record Plan(
      ComponentId component,
      Version to,
      List<NodeId> canaries,
      List<List<NodeId>> waves,
      Limits limits) {}

  /** Whether a rollout has ended, and how. */
  enum State {
    /** The rollout is in progress, or is being rolled back. */
    OPEN,
    /** The fleet has the version. */
    DONE,
    /** The rollout was rolled back or aborted. */
    ABANDONED
  }

  /** The last rollout of a component, with the reason for its stage. */
  record Rollout(ComponentId component, Version to, State state, String reason) {}

  /** The updates that {@code release check} shows. */
  List<Available> available();

  /** The components that a version needs, directly or not; empty if they can't be selected. */
  List<ComponentId> needs(ComponentId component, Version version);

  /** The last rollout of each component that had one. */
  List<Rollout> rollouts();

  /**
   * Why a rollout can't start now; empty if it can. Beyond the refusals of {@code rollout start}, a
   * version is refused if it was abandoned, or needs versions that the rules don't allow yet.
   */
  Optional<String> refusal(Plan plan);

  /** Starts a rollout and returns empty, or returns its {@link #refusal}. */
  Optional<String> start(Plan plan);

  /**
   * Whether a window such as {@code Mon-Fri 22:00-04:00 Europe/Berlin} is open now.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  boolean isOpen(String window);
}
