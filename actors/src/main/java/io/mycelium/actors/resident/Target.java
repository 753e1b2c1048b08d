package io.mycelium.actors.resident;

import io.mycelium.actors.capability.CapabilityBoard;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.task.body.NetworkTask.Need;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** The current target of a rule on one node. */
public sealed interface Target {
  /** The node runs this version. */
  record Wanted(Version version) implements Target {}

  /** The selector does not match the node. */
  record Unselected() implements Target {}

  /** The node is selected, but must not run the resident. */
  record Skipped(String reason) implements Target {
    static final Skipped DRAINED = new Skipped("drained");
  }

  /** The node is selected, and nothing is started or stopped there until more is known. */
  record Undecided(String reason) implements Target {
    static final Undecided STOPS_LAST =
        new Undecided(
            "its node is drained, and it stops after the other tasks there, which 'mycelium get tasks --on NODE' lists");
  }

  /**
   * The targets of all members.
   *
   * @param range the rule's range as tasks get it
   * @param current whether the view has the release log and the update rules as they are now
   */
  static Map<NodeId, Target> of(
      ResidentRule rule, VersionRange range, FleetView view, boolean current) {
    FleetView.ReleaseView releases = view.releases();
    Optional<FleetView.ReleaseFacts> newest = releases.resolve(rule.component(), range);
    Function<NodeId, Target> version =
        node -> {
          if (!current) {
            return new Undecided("waits for the release log and the update rules");
          }
          return newest.isEmpty()
              ? new Undecided(Placement.noRelease(new Need(rule.component(), range), releases))
              : of(node, releases.takenOn(node, newest.get(), range), view);
        };
    Map<NodeId, Target> targets = new TreeMap<>();
    for (FleetView.NodeFacts node : view.nodes()) {
      boolean keepsData =
          newest.filter(is -> releases.takenOn(node.node(), is, range).keepsData()).isPresent();
      targets.put(
          node.node(),
          obstacle(rule, node, view.capabilities(), current && !keepsData)
              .orElseGet(
                  () ->
                      keepsData && node.worker()
                          ? new Skipped(Placement.NO_DATA_ON_WORKERS)
                          : version.apply(node.node())));
    }
    return targets;
  }

  /** The bundles of a version are published one by one, so a running resident waits for its own. */
  private static Target of(NodeId node, FleetView.ReleaseFacts release, FleetView view) {
    Optional<String> lack = view.noBundle(node, release);
    if (lack.isEmpty()) {

      Optional<String> unmet =
          view.noPrograms(node, List.of(release))
              .or(() -> view.capabilities().lack(node, release.capabilities()));
      return view.noModule(node, release)
          .<Target>map(Skipped::new)
          .orElseGet(
              () ->
                  unmet
                      .<Target>map(
                          view.capabilities().of(node).isEmpty() ? Undecided::new : Skipped::new)
                      .orElse(new Wanted(release.version())));
    }
    return view.capabilities().platformOf(node).stream()
            .allMatch(platform -> view.releases().runsOn(release.component(), platform))
        ? new Undecided(lack.get())
        : new Skipped(lack.get());
  }

  private static Optional<Target> obstacle(
      ResidentRule rule,
      FleetView.NodeFacts node,
      CapabilityBoard capabilities,
      boolean stopsAtDrain) {
    Work.Requirements wanted = rule.work().requirements();
    if (!rule.selector().matches(node) || wanted.notOn().contains(node.node())) {
      return Optional.of(new Unselected());
    }
    if (node.drained() && stopsAtDrain) {
      return Optional.of(Skipped.DRAINED);
    }
    if (!node.reachable()) {
      return Optional.of(new Undecided("unreachable"));
    }
    boolean reported = capabilities.of(node.node()).isPresent();
    return capabilities
        .lack(node.node(), wanted.capabilities())
        .map(reason -> reported ? new Skipped(reason) : new Undecided(reason));
  }
}
