package io.mycelium.node.api.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Steps;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.node.api.reuse.SharedTasks;
import io.mycelium.node.api.task.TaskBodies;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The keys of a step that is not reused, whose sheet has changed before a retry of the run. */
final class StepAdmissionTest {
  private static final Steps.Step STEP =
      new Steps.Step("fit", "fit", "*", "main", List.of(), Map.of(), Optional.empty(), true, false);

  private static Digest key(String trace, boolean erasable, String rate) {
    Digest any = Envelope.GENESIS;
    Recipe recipe =
        new Recipe(new ComponentId("fit"), Version.parse("1.0.0"), any, any, List.of(), false);
    Work work = TaskBodies.of(TaskTemplate.of("fit", "main").submission("run")).work();
    StepAdmission.Admitted admitted =
        new StepAdmission.Admitted(
            new SharedTasks.Asker(
                new Principal("ada", Role.OPERATOR), trace, recipe, new TreeMap<>(), erasable),
            work,
            Optional.empty(),
            "it can use the network",
            Deadline.after(Duration.ZERO));
    Steps.Item item = new Steps.Item("t1", List.of(), Map.of("rate", rate));
    return admitted.key(STEP, item, admitted.work(STEP, item), new TaskId("run"));
  }

  @Test
  void changedRow_getsAnotherTask_andAnEqualOneKeepsIts() {
    assertThat(key("first", false, "0.1"))
        .isNotEqualTo(key("retry", false, "0.5"))
        .isEqualTo(key("retry", false, "0.1"));
  }

  @Test
  void erasableRow_getsAnotherTask_whoseIdTellsNothingAboutIt() {
    assertThat(key("first", true, "0.1"))
        .isNotEqualTo(key("retry", true, "0.5"))
        .isEqualTo(key("first", true, "0.5"));
  }
}
