package io.mycelium.node.api.job;

import io.mycelium.actors.job.JobPlan;
import org.jspecify.annotations.Nullable;

/** Decides what a request without a number of open items means. */
final class DefaultWidth {

  private DefaultWidth() {}

  /**
   * The plan to submit. It gets the default of version 0.2.0 if it repeats a stored plan that has
   * this number.
   *
   * @param stored the plan that the request may repeat; null for none
   */
  static JobPlan applied(JobPlan asked, @Nullable JobPlan stored) {
    boolean fixed =
        asked.followsFleet() && stored != null && stored.parallel() == JobPlan.MIN_WIDTH;
    return fixed ? asked.withParallel(JobPlan.MIN_WIDTH) : asked;
  }
}
