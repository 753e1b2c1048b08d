package io.mycelium.node.api.job;

import io.mycelium.actors.event.Feature;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.audit.views.VersionGate;
import org.jspecify.annotations.Nullable;

/** Decides what a request without a number of open items means. */
final class DefaultWidth {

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
        (stored != null && stored.parallel() == JobPlan.MIN_WIDTH)
            || !gate.allows(Feature.AUTOMATIC_JOB_WIDTH);
    return fixed ? asked.withParallel(JobPlan.MIN_WIDTH) : asked;
  }
}
