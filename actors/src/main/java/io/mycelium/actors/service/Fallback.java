package io.mycelium.actors.service;

import io.mycelium.actors.placement.FleetView.ReleaseView;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.resident.Target;
import io.mycelium.api.NodeId;
import io.mycelium.api.VersionRange;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The revision that takes the place of a rejected one.
 *
 * @param targets its target on each member
 */
record Fallback(Revision revision, Map<NodeId, Target> targets) {
  /** Empty if no usable revision has worked, or if nothing has failed or was rejected. */
  static Optional<Fallback> of(
      ServiceState state,
      ReleaseView releases,
      Function<ResidentRule, Map<NodeId, Target>> targets) {
    ServiceRule rule = state.rule();
    Revisions revisions = state.revisions();
    if (rule == null || (revisions.failing() == null && revisions.rejections().all().isEmpty())) {
      return Optional.empty();
    }
    return revisions
        .fallback(each -> isUsable(each, releases))
        .map(last -> new Fallback(last.revision(), targets.apply(last.onNodesOf(rule.tasks()))));
  }

  /** Whether the release log still allows the version. */
  static boolean isUsable(Revisions.Proven earlier, ReleaseView releases) {
    VersionRange version = VersionRange.exactly(earlier.revision().version());
    return releases.hasUsable(earlier.tasks().component(), version);
  }

  boolean runsOn(NodeId node) {
    return targets.get(node) instanceof Target.Wanted;
  }
}
