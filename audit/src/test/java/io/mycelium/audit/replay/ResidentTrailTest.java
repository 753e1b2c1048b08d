package io.mycelium.audit.replay;

import static io.mycelium.audit.replay.WrittenLog.NODE;
import static io.mycelium.audit.replay.WrittenLog.VERSION;
import static io.mycelium.audit.replay.WrittenLog.second;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.resident.ResidentEvent;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.resident.Selector;
import io.mycelium.actors.task.TaskCauses;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ResidentTrailTest {
  private static final TaskId FIRST = new TaskId("resident.agent.1");
  private static final TaskId SECOND = new TaskId("resident.agent.2");

  private final WrittenLog log = new WrittenLog();

  @BeforeEach
  void failureAndRestart() {
    Work work =
        new Work(
            "serve",
            new byte[0],
            Work.Requirements.NONE,
            new Work.OnCutOff.Stop(),
            Work.MAX_TIME_LIMIT);
    Selector all = Selector.parse("all", NodeId::new);
    log.resident(
        "agent",
        "ada",
        new ResidentEvent.RuleSet(
            new ResidentRule(new ComponentId("counter"), VersionRange.ANY, work, all)));
    Stream.of(
            new ResidentEvent.TaskStarted(NODE, FIRST, VERSION, 1, "matches"),
            new ResidentEvent.TaskEnded(NODE, FIRST, 1, "boom"),
            new ResidentEvent.TaskStarted(NODE, SECOND, VERSION, 1, "restart"))
        .forEach(event -> log.resident("agent", "resident:agent", event));
    log.submit(SECOND.value(), "counter", TaskCauses.ofOwner("resident:agent"));
  }

  private List<String> sentences(AuditQuery query) {
    return ((List<?>) Objects.requireNonNull(log.ask(query).get("items")))
        .stream().map(step -> ((Resource) step).text("says").replace(NODE.value(), "N")).toList();
  }

  @Test
  void whyResident_tellsTheRuleAndEachStartAndEnd() {
    assertThat(sentences(new AuditQuery.WhyResource(ResourceKind.RESIDENTS, "Agent", second(1))))
        .containsExactly(
            "'ada' added resident agent: operation 'serve' of counter on all.",
            "Resident agent started task resident.agent.1 in version 1.0.0 on node N: matches.",
            "Task resident.agent.1 ended unasked, failure 1 on node N: boom.",
            "Resident agent started task resident.agent.2 in version 1.0.0 on node N: restart.");
  }

  @Test
  void whyTask_ofAResident_beginsWithTheRuleAndItsOwnStart() {
    assertThat(sentences(new AuditQuery.WhyTask(SECOND, second(1), false)))
        .startsWith(
            "'ada' added resident agent: operation 'serve' of counter on all.",
            "Resident agent started task resident.agent.2 in version 1.0.0 on node N: restart.");
  }
}
