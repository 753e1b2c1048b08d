package io.mycelium.actors.placement;

import io.mycelium.actors.placement.FleetView.ReleaseView;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.NetworkTask.Need;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Finds a release in a task's baseline that is withdrawn, rolled back or excluded by a pin. */
public final class BaselineRules {
  private BaselineRules() {}

  /** Why the task must not start on a node. */
  public static Optional<String> objection(NetworkTask body, NodeId node, ReleaseView view) {
    return Optional.ofNullable(body.baseline())
        .flatMap(baseline -> view.objection(node, body.loads().getFirst().component(), baseline));
  }

  /**
   * Why a waiting task fails. A release that this node has yet to hear of is not withdrawn, and
   * update rules from before the wait may be older than those that chose the baseline.
   */
  public static Optional<String> failure(NetworkTask body, Duration waited, ReleaseView view) {
    Baseline baseline = body.baseline();
    if (baseline == null) {
      return Optional.empty();
    }
    List<Need> releases = baseline.releases(body.loads().getFirst().component());
    boolean isCertain =
        releases.stream().anyMatch(need -> view.whyNone(need.component(), need.range()).isPresent())
            || releases.stream().allMatch(need -> view.hasRulesWithin(need.component(), waited));
    return objection(body, Baseline.nodeOf(body), view).filter(_ -> isCertain).map(Baseline::lost);
  }
}
