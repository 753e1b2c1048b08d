package io.mycelium.actors.placement;

import io.mycelium.actors.capability.CapabilityBoard;
import io.mycelium.actors.capability.NodeDisk;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.release.Traits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One member's snapshot of the fleet, which may be stale but is good enough for placement. The
 * instance on the chosen node has the last word.
 */
public record FleetView(
    List<NodeFacts> nodes, ReleaseView releases, Load load, CapabilityBoard capabilities) {
  /** Copies the list. */
  public FleetView {
    nodes = List.copyOf(nodes);
  }

  /** A view in which no node runs anything or has reported capabilities. */
  public FleetView(List<NodeFacts> nodes, ReleaseView releases) {
    this(nodes, releases, Load.NONE, new CapabilityBoard());
  }

  /** Why a node has no bundle of a release, or has not said yet which it needs; else empty. */
  public Optional<String> noBundle(NodeId node, ReleaseFacts release) {
    Set<String> platforms = releases.bundles(release).keySet();
    if (platforms.isEmpty()) {
      return Optional.empty();
    }
    if (capabilities.of(node).isEmpty()) {
      return Optional.of("has not reported its platform yet");
    }
    return capabilities
        .platformOf(node)
        .filter(own -> !platforms.contains(own))
        .map(
            own ->
                Platform.mismatch(release.component() + " " + release.version(), platforms, own));
  }

  /** Which JDK module a release needs, if the node has found that it lacks one. */
  public Optional<String> noModule(NodeId node, ReleaseFacts release) {
    return capabilities
        .missingModule(node, release.root())
        .map(lack -> "%s %s %s".formatted(release.component(), release.version(), lack));
  }

  /** Why a release does not run on a node, by {@link #noBundle} or {@link #noModule}. */
  Optional<String> cannotRun(NodeId node, ReleaseFacts release) {
    return noBundle(node, release).or(() -> noModule(node, release));
  }

  /** Why a node takes no programs, if one of these releases is a program; else empty. */
  public Optional<String> noPrograms(NodeId node, List<ReleaseFacts> loaded) {
    return loaded.stream().anyMatch(ReleaseFacts::program)
        ? capabilities.noPrograms(node)
        : Optional.empty();
  }

  /** Why a node is not set up for the programs, images, folders and devices of these releases. */
  Optional<String> notSetUp(NodeId node, List<ReleaseFacts> loaded) {
    List<String> needed =
        loaded.stream().flatMap(each -> each.capabilities().stream()).distinct().toList();
    if (needed.isEmpty()) {
      return noPrograms(node, loaded);
    }
    long bytes = loaded.stream().mapToLong(ReleaseFacts::contentBytes).sum();
    return capabilities
        .lack(node, needed)
        .or(
            () ->
                capabilities
                    .diskOf(node)
                    .map(NodeDisk::cacheBytes)
                    .filter(limit -> limit > 0 && limit < bytes)
                    .map(
                        limit ->
                            "its cache holds %d bytes, needed are %d: raise mycelium.cache.max-bytes"
                                .formatted(limit, bytes)));
  }

  /** The same view without the workers. */
  public FleetView ofMembers() {
    return only(nodes.stream().filter(node -> !node.worker()).toList());
  }

  /** The same view of some of the nodes. */
  public FleetView only(List<NodeFacts> some) {
    return new FleetView(some, releases, load, capabilities);
  }

  /** The bundle of a release that a node would fetch. */
  ReleaseFacts bundleOn(NodeId node, ReleaseFacts release) {
    Map<String, ReleaseFacts> bundles = releases.bundles(release);
    return bundles.isEmpty()
        ? release
        : capabilities.platformOf(node).map(bundles::get).orElse(release);
  }

  /** The same view with all memory of the nodes free. */
  public FleetView withFreeMemory() {
    return only(nodes.stream().map(NodeFacts::withFreeMemory).toList());
  }

  /** The same view under another load. */
  public FleetView with(Load other) {
    return new FleetView(nodes, releases, other, capabilities);
  }

  /** The tasks that are placed on the nodes. */
  @FunctionalInterface
  public interface Load {
    /** No tasks anywhere. */
    Load NONE = (_, _, _) -> new Usage(0, false, true);

    /** No node takes another task. */
    Load FULL = (_, _, _) -> new Usage(0, false, false);

    /** The load on a node, for a task that runs the component and reserves these processors. */
    Usage on(NodeId node, ComponentId component, int milliCpus);
  }

  /**
   * The load on one node.
   *
   * @param tasks an estimate of its tasks, of all components
   * @param inUse whether one of them runs the component, so that the bundle is there or on its way
   * @param hasRoom whether it takes one more task of the component
   * @param inputBytes how much of the task's input files it has
   * @param isQuickHome whether it has the task's entity, and ends the component's tasks quickly
   */
  public record Usage(
      long tasks, boolean inUse, boolean hasRoom, long inputBytes, boolean isQuickHome) {
    /** The load on a node that has none of the task's inputs. */
    public Usage(long tasks, boolean inUse, boolean hasRoom) {
      this(tasks, inUse, hasRoom, 0, false);
    }

    public Usage having(long bytes) {
      return new Usage(tasks, inUse, hasRoom, bytes, isQuickHome);
    }
  }

  /** A copy in which a node's ended incarnation is unreachable. */
  public FleetView without(NodeId stopped, long ended) {
    return new FleetView(
        nodes.stream().map(node -> node.unless(stopped, ended)).toList(),
        releases,
        load,
        capabilities);
  }

  /** One node as others see it. */
  public record NodeFacts(
      NodeId node,
      long incarnation,
      NodeKind kind,
      String zone,
      Capacity capacity,
      Holdings holdings,
      boolean reachable,
      boolean drained,
      boolean worker) {
    /** A member. */
    public NodeFacts(
        NodeId node,
        long incarnation,
        NodeKind kind,
        String zone,
        Capacity capacity,
        Holdings holdings,
        boolean reachable,
        boolean drained) {
      this(node, incarnation, kind, zone, capacity, holdings, reachable, drained, false);
    }

    private NodeFacts withFreeMemory() {
      long total = capacity.memoryTotalBytes();
      Capacity free = new Capacity(capacity.cpuIdle(), total, total, capacity.diskFreeBytes());
      return new NodeFacts(
          node, incarnation, kind, zone, free, holdings, reachable, drained, worker);
    }

    private NodeFacts unless(NodeId stopped, long ended) {
      return node.equals(stopped) && incarnation <= ended
          ? new NodeFacts(node, incarnation, kind, zone, capacity, holdings, false, drained, worker)
          : this;
    }
  }

  /**
   * The free resources of a node.
   *
   * @param cpuIdle idle part of all processors, from 0 to 1
   * @param memoryFreeBytes memory that components and tasks may still take
   * @param memoryTotalBytes memory that they may take in all
   * @param diskFreeBytes free disk space in the component cache
   */
  public record Capacity(
      double cpuIdle, long memoryFreeBytes, long memoryTotalBytes, long diskFreeBytes) {}

  /** The bundles on a node's disk, with false positives but no false negatives. */
  @FunctionalInterface
  public interface Holdings {
    /** Whether the node may hold the bundle. */
    boolean mayHold(Digest root);
  }

  /** The releases of the log, as far as it is known here. */
  public interface ReleaseView {
    /** How many entries of the log are known. */
    long logIndex();

    /** The newest usable release in the range; empty for none. */
    Optional<ReleaseFacts> resolve(ComponentId component, VersionRange range);

    /**
     * The human-readable reason why no release in the range is usable; empty if the range has none.
     */
    Optional<String> whyNone(ComponentId component, VersionRange range);

    /** Whether the range has a usable release, even if its manifest can't be read now. */
    default boolean hasUsable(ComponentId component, VersionRange range) {
      return resolve(component, range).isPresent();
    }

    /**
     * The release that an instance on the node takes instead of the newest, by the rules of the
     * fleet.
     */
    ReleaseFacts takenOn(NodeId node, ReleaseFacts newest, VersionRange range);

    /** Why the node's own pin keeps this release from it; empty if it has no such pin. */
    default Optional<String> pinAgainst(NodeId node, ReleaseFacts release) {
      return Optional.empty();
    }

    /** The dependencies of a release on the node, by the rules of the fleet. */
    Besides besides(NodeId node, ReleaseFacts release);

    /** Why the log or the update rules no longer allow one of a baseline's releases on a node. */
    default Optional<String> objection(NodeId node, ComponentId own, Baseline baseline) {
      return Optional.empty();
    }

    /** Whether a component's update rules, as known here, are younger than this. */
    default boolean hasRulesWithin(ComponentId component, Duration age) {
      return true;
    }

    /** The bundles of a release by platform; empty if it runs on any. */
    default Map<String, ReleaseFacts> bundles(ReleaseFacts release) {
      return Map.of();
    }

    /** Whether some usable release of the component runs on the platform. */
    default boolean runsOn(ComponentId component, String platform) {
      return true;
    }

    /** Whether the newest release of the component is a program. */
    default boolean isProgram(ComponentId component) {
      return false;
    }
  }

  /** The dependencies of a release. */
  public sealed interface Besides {
    /** The usual release, which needs nothing. */
    Besides NOTHING = new Found(List.of());

    /** These releases, each after its own dependencies. */
    record Found(List<ReleaseFacts> releases) implements Besides {
      /** Copies the list. */
      public Found {
        releases = List.copyOf(releases);
      }
    }

    /** A dependency is missing; the text is the chain from the release to it. */
    record Missing(String text) implements Besides {}

    /**
     * The update rules are still being fetched; the view's subscribers are told when they arrive.
     */
    record Awaited(String text) implements Besides {}
  }

  /**
   * The facts of a release that placement needs.
   *
   * @param keepsData whether it declares the operation {@value #DRAIN}, and so serves its data also
   *     on a drained node
   * @param contentBytes with the unpacked tree of an image
   * @param capabilities those that its node must have
   * @param runsSteps whether it acts with the rights of its submitters, which no worker may do
   * @param operationBytes the memory of each operation of a program that has its own
   * @param program whether it is a program, which a node may refuse for lack of the sandbox
   */
  public record ReleaseFacts(
      ComponentId component,
      Version version,
      Digest root,
      long contentBytes,
      long memoryBytes,
      boolean keepsData,
      List<String> capabilities,
      boolean runsSteps,
      Map<String, Long> operationBytes,
      boolean program) {
    /** The operation by which a component says that it keeps data on nodes. */
    public static final String DRAIN = Traits.DRAIN;

    /** A release that needs no capability. */
    public ReleaseFacts(
        ComponentId component,
        Version version,
        Digest root,
        long contentBytes,
        long memoryBytes,
        boolean keepsData) {
      this(
          component,
          version,
          root,
          contentBytes,
          memoryBytes,
          keepsData,
          List.of(),
          false,
          Map.of(),
          false);
    }

    /** A release that keeps no data on nodes. */
    public ReleaseFacts(
        ComponentId component, Version version, Digest root, long contentBytes, long memoryBytes) {
      this(component, version, root, contentBytes, memoryBytes, false);
    }
  }
}
