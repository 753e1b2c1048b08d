package io.mycelium.runtime.version;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which the versions of one component are chosen, the same on all nodes.
 *
 * @param policy which updates are automatic
 * @param windows the maintenance windows; empty allows updates at any time
 * @param current the fleet's version, from which updates start; null while the policy has no bound
 *     or nothing was published
 * @param fleetPin the pinned version for all nodes; null for none
 * @param nodePins the pinned versions of single nodes, which override the fleet's pin
 * @param trial the version that a rollout is trying; null for none
 */
public record UpdateRules(
    UpdatePolicy policy,
    List<MaintenanceWindow> windows,
    @Nullable Version current,
    @Nullable Version fleetPin,
    Map<NodeId, Version> nodePins,
    @Nullable Trial trial) {
  /** The most maintenance windows of one component. */
  public static final int MAX_WINDOWS = 16;

  /** The default rules, which choose the newest version in the task's range. */
  public static final UpdateRules NONE =
      new UpdateRules(UpdatePolicy.ALWAYS, List.of(), null, null, Map.of(), null);

  /** Copies the collections. */
  public UpdateRules {
    windows = List.copyOf(windows);
    nodePins = Map.copyOf(nodePins);
  }

  /** The version to which the component is pinned on a node. */
  public Optional<Version> pinOn(NodeId node) {
    return Optional.ofNullable(nodePins.get(node)).or(() -> Optional.ofNullable(fleetPin));
  }

  /** The pin of exactly this scope; null is the whole fleet. */
  public Optional<Version> pin(@Nullable NodeId node) {
    return Optional.ofNullable(node == null ? fleetPin : nodePins.get(node));
  }

  /** Whether a policy or a window keeps new releases from being used at once. */
  public boolean bounded() {
    return policy != UpdatePolicy.ALWAYS || !windows.isEmpty();
  }

  /** The highest version that is chosen unless a task explicitly asks for a newer one. */
  public Optional<Version> ceiling() {
    return bounded() ? Optional.ofNullable(current) : Optional.empty();
  }

  /** The ceiling on one node, which for a canary is the version on trial. */
  public Optional<Version> ceiling(NodeId node) {
    return trial != null && trial.canaries().contains(node)
        ? Optional.of(trial.version())
        : ceiling();
  }

  /** The versions allowed on a node: its pin, else the fleet's pin, else the policy's bound. */
  public VersionBound boundOn(NodeId node) {
    Version nodePin = nodePins.get(node);
    if (nodePin != null) {
      return new VersionBound(nodePin, null, "on node " + node.shortForm());
    }
    if (fleetPin != null) {
      return VersionBound.pinned(fleetPin);
    }
    return ceiling(node)
        .map(
            top -> new VersionBound(null, top, isCanary(node) ? "its rollout" : "policy " + policy))
        .orElse(VersionBound.NONE);
  }

  /** Whether the node runs the version on trial before the other nodes do. */
  boolean isCanary(NodeId node) {
    return trial != null && trial.canaries().contains(node);
  }

  /** Whether the version is on trial, so that a rollout wants observations of it. */
  public boolean watches(Version version) {
    return trial != null && trial.version().equals(version);
  }

  /**
   * Whether the version is the fleet's current one, as a rollout or an operator decided, or is on
   * trial. Single failures do not count against such a version.
   */
  public boolean hasSettledOn(Version version) {
    return version.equals(current) || watches(version);
  }

  /** A copy with this version on trial; null for none. */
  public UpdateRules trying(@Nullable Trial version) {
    return new UpdateRules(policy, windows, current, fleetPin, nodePins, version);
  }

  /** Whether updates may begin now. */
  public boolean isOpen(Instant now) {
    return windows.isEmpty() || windows.stream().anyMatch(window -> window.isOpen(now));
  }

  /** When updates may begin next, if they may not now. */
  public Optional<Instant> opensAfter(Instant now) {
    return isOpen(now)
        ? Optional.empty()
        : windows.stream().map(window -> window.opensAfter(now)).min(Comparator.naturalOrder());
  }

  /**
   * The version that the policy updates to next, regardless of maintenance windows.
   *
   * @param matrix excludes the versions that have failed on a node
   * @param last the last rollout, which records the versions that were given up; null for none
   */
  public Optional<Version> candidate(
      ComponentId component,
      ComponentVersionRegistry registry,
      CompatibilityMatrix matrix,
      @Nullable Rollout last) {
    Version from = current;
    return from == null
        ? registry.newest(component, VersionRange.ANY).map(PublishedVersion::version)
        : registry.versions(component).stream()
            .filter(PublishedVersion::usable)
            .map(PublishedVersion::version)
            .filter(to -> policy.shouldAutoUpdate(from, to))
            .filter(to -> last == null || last.whyGivenUp(to).isEmpty())
            .filter(to -> matrix.objection(component, to, Component.API_VERSION).isEmpty())
            .max(Comparator.naturalOrder());
  }

  /**
   * The fallback from the current version: the newest usable release below it. A version that has
   * failed, was given up or is still on trial is chosen only if there is no other.
   *
   * @param matrix records the versions that have failed on a node
   * @param last the last rollout; null for none
   */
  public Optional<Version> retreat(
      ComponentId component,
      ComponentVersionRegistry registry,
      CompatibilityMatrix matrix,
      @Nullable Rollout last) {
    List<Version> below =
        registry.versions(component).stream()
            .filter(PublishedVersion::usable)
            .map(PublishedVersion::version)
            .filter(to -> to.isRelease() && current != null && to.compareTo(current) < 0)
            .sorted(Comparator.reverseOrder())
            .toList();
    return below.stream()
        .filter(to -> last == null || (last.whyGivenUp(to).isEmpty() && !last.isTrying(to)))
        .filter(to -> matrix.objection(component, to, Component.API_VERSION).isEmpty())
        .findFirst()
        .or(() -> below.stream().findFirst());
  }

  /** A copy with another policy and other windows. */
  public UpdateRules with(UpdatePolicy other, List<MaintenanceWindow> otherWindows) {
    return new UpdateRules(other, otherWindows, current, fleetPin, nodePins, trial);
  }

  /** A copy with another current version. */
  public UpdateRules at(@Nullable Version version) {
    return new UpdateRules(policy, windows, version, fleetPin, nodePins, trial);
  }

  /** A copy with this pin; a null version removes the pin, and a null node means the fleet. */
  public UpdateRules withPin(@Nullable NodeId node, @Nullable Version version) {
    if (node == null) {
      return new UpdateRules(policy, windows, current, version, nodePins, trial);
    }
    Map<NodeId, Version> pins = new HashMap<>(nodePins);
    if (version == null) {
      pins.remove(node);
    } else {
      pins.put(node, version);
    }
    return new UpdateRules(policy, windows, current, fleetPin, pins, trial);
  }
}
