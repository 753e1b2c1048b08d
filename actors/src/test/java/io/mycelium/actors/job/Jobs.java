package io.mycelium.actors.job;

import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Sample plans. */
public final class Jobs {
  public static final Submitter ADA = new Submitter("ada", "OPERATOR", "first");
  public static final NetworkTask TASK =
      new NetworkTask.RunComponent(
          new ComponentId("count"),
          VersionRange.ANY,
          new Work(
              "main",
              new byte[0],
              Work.Requirements.NONE,
              new Work.OnCutOff.Stop(),
              Duration.ofHours(1)));

  private Jobs() {}

  public static JobPlan plan(int items, int parallel) {
    return new JobPlan(TASK, List.of(new JobPlan.Page(Digest.of(new byte[0]), items, 0)), parallel);
  }

  static JobState submitted(int items, int parallel) {
    return JobState.EMPTY.after(new JobEvent.Submitted(plan(items, parallel), ADA, Instant.EPOCH));
  }
}
