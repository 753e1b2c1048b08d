package io.mycelium.actors.job;

import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.AttemptUsage;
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

  /** An item that has succeeded after its program has run for this long. */
  static TaskReply.Description ended(TaskId item, Duration limit, long ranMs) {
    Work work =
        new Work("main", new byte[0], Work.Requirements.NONE, new Work.OnCutOff.Stop(), limit);
    var usage = new AttemptUsage(ranMs, null, null, false, false, false);
    return new TaskReply.Description(
        item,
        TASK.with(work),
        TaskReply.Phase.SUCCEEDED,
        1,
        null,
        "",
        1,
        List.of(),
        List.of(),
        0,
        new byte[0],
        "",
        List.of(),
        List.of(),
        null,
        new TaskReply.Past(0, null, null, null, null, usage),
        null,
        null,
        null);
  }

  static JobState submitted(int items, int parallel) {
    return JobState.EMPTY.after(new JobEvent.Submitted(plan(items, parallel), ADA, Instant.EPOCH));
  }
}
