package io.mycelium.actors.agent.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Lane;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

final class RunnerMessagesTest {
  private static final Lease LEASE =
      new Lease(
          new TaskId("t"),
          1,
          new NodeId("a".repeat(NodeId.LENGTH)),
          new ComponentId("app"),
          Version.parse("1.0.0"),
          1,
          1,
          0);

  private final TestInbox<RunnerReport> reports = TestInbox.create();

  @Test
  void attempt_thatNobodyAdopts_isSupervised_unlessItRunsWithoutALease() {
    var plain = new RunnerCommand.Start(LEASE, List.of(), "run", new byte[0], reports.getRef());
    var offline =
        RunnerCommand.Start.offline(LEASE, List.of(), "run", new byte[0], 1_000, reports.getRef());

    assertThat(RunnerMessages.specOf(plain).options().adoption())
        .isEqualTo(AttemptSpec.Adoption.never(Duration.ZERO));
    assertThat(RunnerMessages.specOf(offline).options().adoption()).isNull();
  }

  @Test
  void attempt_thatNobodyAdopts_isWatchedForItsTimeOfOnCutOff() {
    var start =
        new RunnerCommand.Start(
            LEASE,
            List.of(),
            "run",
            new byte[0],
            reports.getRef(),
            5_000,
            List.of(),
            0,
            0,
            0,
            false,
            false,
            Lane.NONE,
            false,
            null,
            null,
            false,
            0);

    assertThat(RunnerMessages.specOf(start).options().adoption())
        .isEqualTo(AttemptSpec.Adoption.never(Duration.ofSeconds(5)));
  }
}
