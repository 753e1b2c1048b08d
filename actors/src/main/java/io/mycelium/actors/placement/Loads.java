package io.mycelium.actors.placement;

import io.mycelium.actors.placement.FleetView.Besides;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.NetworkTask.Need;
import io.mycelium.api.NodeId;
import io.mycelium.api.VersionRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The releases that a task loads on one node, by the rules of the fleet for that node. */
public sealed interface Loads {
  /**
   * The task can load these releases.
   *
   * @param releases all releases to load
   * @param besides the dependencies that the task does not name, each after its own dependencies
   */
  record These(List<ReleaseFacts> releases, List<Need> besides) implements Loads {
    /** Copies the lists. */
    public These {
      releases = List.copyOf(releases);
      besides = List.copyOf(besides);
    }
  }

  /**
   * The task can't load them.
   *
   * @param awaited whether facts are still missing, so that the task should wait for them
   */
  record Not(String text, boolean awaited) implements Loads {}

  /** An eligible node, with the task's releases there and the node's load. */
  record Fit(FleetView.NodeFacts node, These loads, FleetView.Usage usage) {}

  /**
   * The releases that the task would load on a node.
   *
   * @param newest the newest releases of the components that the task names, in the task's order
   */
  static Loads on(
      NodeId node, NetworkTask body, List<ReleaseFacts> newest, FleetView.ReleaseView view) {
    List<ReleaseFacts> named = new ArrayList<>();
    for (int i = 0; i < newest.size(); i++) {
      named.add(view.takenOn(node, newest.get(i), body.loads().get(i).range()));
    }
    return of(node, named, body.baseline(), view);
  }

  /** These releases with the dependencies of a baseline, or with the current ones without one. */
  static Loads of(
      NodeId node,
      List<ReleaseFacts> named,
      @Nullable Baseline baseline,
      FleetView.ReleaseView view) {
    if (baseline == null) {
      return of(node, named, view);
    }
    List<ReleaseFacts> releases = new ArrayList<>(named);
    for (Need need : baseline.dependencies()) {
      Optional<ReleaseFacts> release = view.resolve(need.component(), need.range());
      if (release.isEmpty()) {
        return new Not(
            Placement.noRelease(need, view), view.hasUsable(need.component(), need.range()));
      }
      releases.add(release.get());
    }
    // A node would refuse a pinned release at the cost of an attempt, and run a rolled-back one.
    Optional<String> objection =
        releases.stream()
            .flatMap(each -> view.pinAgainst(node, each).stream())
            .findFirst()
            .or(() -> view.objection(node, named.getFirst().component(), baseline));
    return objection.isPresent()
        ? new Not(objection.get(), true)
        : new These(releases, baseline.dependencies());
  }

  /** These releases on a node, with their dependencies. */
  static Loads of(NodeId node, List<ReleaseFacts> named, FleetView.ReleaseView view) {
    List<ReleaseFacts> releases = new ArrayList<>(named);
    List<Need> besides = new ArrayList<>();
    for (ReleaseFacts loaded : named) {
      switch (view.besides(node, loaded)) {
        case Besides.Missing(String text) -> {
          return new Not(text, false);
        }
        case Besides.Awaited(String text) -> {
          return new Not(text, true);
        }
        case Besides.Found(List<ReleaseFacts> found) ->
            found.forEach(one -> add(one, releases, besides));
      }
    }
    return new These(releases, besides);
  }

  /**
   * These releases with the bundles for the node's platform. A missing bundle is awaited if another
   * node may have one.
   */
  default Loads forPlatformOf(NodeId node, FleetView view) {
    if (!(this instanceof These(List<ReleaseFacts> releases, List<Need> besides))) {
      return this;
    }
    for (ReleaseFacts release : releases) {
      Optional<String> lack = view.cannotRun(node, release);
      if (lack.isPresent()) {
        return new Not(
            lack.get(),
            view.nodes().stream()
                .map(FleetView.NodeFacts::node)
                .anyMatch(
                    other ->
                        view.capabilities().of(other).isEmpty()
                            || view.cannotRun(other, release).isEmpty()));
      }
    }
    return new These(releases.stream().map(each -> view.bundleOn(node, each)).toList(), besides);
  }

  /** Adds a release unless it is listed, in exactly the version that was found to fit. */
  private static void add(ReleaseFacts one, List<ReleaseFacts> releases, List<Need> besides) {
    if (releases.stream().noneMatch(other -> other.component().equals(one.component()))) {
      releases.add(one);
      besides.add(new Need(one.component(), VersionRange.exactly(one.version())));
    }
  }
}
