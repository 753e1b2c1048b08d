package io.mycelium.node.api.job;

import io.mycelium.actors.job.JobPlan;
import io.mycelium.api.Version;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.fleet.api.Outcome;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides what a request without a number of open items means. */
final class DefaultWidth {
  private static final Version SINCE = Version.parse("0.3.0");

  private DefaultWidth() {}

  /**
   * The plan to submit. It gets the default of version 0.2.0 while a node is that old, and if it
   * repeats a plan that has this number. Blocks.
   *
   * @param stored the plan that the request may repeat; null for none
   */
  static JobPlan applied(JobPlan asked, @Nullable JobPlan stored, VersionGate gate) {
    if (!asked.followsFleet() || (stored != null && stored.followsFleet())) {
      return asked;
    }
    boolean fixed =
        (stored != null && stored.parallel() == JobPlan.MIN_WIDTH) || hasOlderNode(gate);
    return fixed ? asked.withParallel(JobPlan.MIN_WIDTH) : asked;
  }

  private static boolean hasOlderNode(VersionGate gate) {
    Optional<Outcome.Refused> refusal = gate.refusal("a job that follows the fleet", SINCE);
    refusal.filter(is -> is.reason() == Outcome.Reason.UNAVAILABLE).ifPresent(Outcome::orThrow);
    return refusal.isPresent();
  }
}
