package io.mycelium.node.api.reuse;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.step.StepLogActor;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.api.TaskId;
import io.mycelium.node.api.entity.TimedJournal;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RunRecordsTest {
  @Test
  void hasSteps_holdsOnlyForATaskThatRecordedSome() {
    TimedJournal journal = new TimedJournal();
    TaskId run = new TaskId("run");
    var step = new StepsRecorded.Step("a", List.of(), "c@1.0.0", "o", "waiting", 0, "", List.of());
    journal.write(
        StepLogActor.entityOf(run),
        0,
        StepLogActor.EVENTS.encode(new StepsRecorded(1, "r", List.of(step))));

    assertThat(RunRecords.hasSteps(journal, run)).isTrue();
    assertThat(RunRecords.hasSteps(journal, new TaskId("plan"))).isFalse();
  }
}
