package io.mycelium.audit.replay;

import static io.mycelium.audit.replay.WrittenLog.NODE;
import static io.mycelium.audit.replay.WrittenLog.second;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.fleet.FleetEvent;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.SourceBytes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class JournalAuditTest {
  private final WrittenLog log = new WrittenLog();

  /** Task t0 loads the component, t1 uses it later, and the node is lost under t1. */
  @BeforeEach
  void incident() {
    log.at(10);
    log.submit("t0", "counter");
    log.download("counter", "t0");
    log.load("counter", "t0");
    log.use("counter", "t0");
    log.task("t0", new TaskEvent.Cancelled(1, "enough"));
    log.at(20);
    log.submit("t1", "counter");
    Lease lease = log.grant("counter", "t1");
    log.task("t1", new TaskEvent.Running(1, List.of(lease)));
    log.at(30);
    log.fleet(new FleetEvent.NodeLost(NODE, 1));
    log.instance("counter", new ComponentEvent.NodeLost(1));
    log.instance("counter", new ComponentEvent.LeaseVoided(lease, "node was lost"));
    log.instance("counter", new ComponentEvent.SlotLost(1, "node was lost"));
    log.task("t1", new TaskEvent.AttemptLost(1, "its lease ended", false));
  }

  @Test
  void eventsOfAClockThatWasAhead_countForThePresent_withANote() {
    WrittenLog ahead = new WrittenLog();
    ahead.at(Duration.ofDays(200).toSeconds());
    ahead.submit("early", "acme");
    Instant now = WrittenLog.second(1000);
    List<ResourceKind> tasks = List.of(ResourceKind.TASKS);

    assertThat(ahead.askAt(now, new AuditQuery.At(now, tasks, "")).toString())
        .contains("name=early", "a clock was ahead");
    assertThat(ahead.askAt(now, new AuditQuery.At(WrittenLog.second(10), tasks, "")).toString())
        .doesNotContain("name=early")
        .contains("a clock was ahead");
  }

  @Test
  void at_eachTime_showsTheStateThen() {
    JsonNode before = ask(new AuditQuery.At(second(29), AuditQuery.KINDS, ""));
    JsonNode after = ask(new AuditQuery.At(second(30), AuditQuery.KINDS, ""));

    assertThat(facts(before, "nodes", "state")).containsExactly("up");
    assertThat(facts(before, "instances", "slot")).containsExactly("active");
    assertThat(facts(before, "tasks", "state")).containsExactly("cancelled", "running");
    assertThat(facts(after, "nodes", "state")).containsExactly("lost");
    assertThat(facts(after, "instances", "slot")).containsExactly("unloaded");
    assertThat(facts(after, "tasks", "node")).containsExactly(NODE.value(), "");
    assertThat(facts(after, "tasks", "reason")).containsExactly("enough", "its lease ended");
  }

  /** The command {@code task output} asks this for an archived task. */
  @Test
  void at_ofOneTask_namesItsOutputs_whichTheListLeavesOut() {
    log.submit("t2", "counter");
    log.task("t2", new TaskEvent.Running(1, List.of(log.grant("counter", "t2"))));
    TaskFile file = new TaskFile("lines.txt", 1, Digest.of(new byte[1]));
    log.task("t2", new TaskEvent.Succeeded(1, new byte[0], new AttemptFiles(List.of(file), null)));

    JsonNode one = ask(new AuditQuery.At(second(30), AuditQuery.kinds("tasks"), "t2"));
    JsonNode all = ask(new AuditQuery.At(second(30), AuditQuery.kinds("tasks"), ""));

    assertThat(one.at("/tasks/0/facts/outputs/0/name").asText()).isEqualTo("lines.txt");
    assertThat(all.toString()).contains("t2").doesNotContain("lines.txt", "counter@");
  }

  @Test
  void at_moreTasksThanTheLimit_keepsOpenOnesAndSaysSo() {
    log.task("t0", new TaskEvent.Retried(1, Cause.of("bob", "retry")));
    for (int i = 0; i < PastFleet.MAX_TASKS; i++) {
      log.submit("bulk-" + i, "counter");
      log.task("bulk-" + i, new TaskEvent.Cancelled(1, ""));
    }

    JsonNode answer = ask(new AuditQuery.At(second(30), AuditQuery.kinds("tasks"), ""));

    assertThat(facts(answer, "tasks", "task"))
        .hasSize(PastFleet.MAX_TASKS)
        .startsWith("t0", "t1", "bulk-2");
    assertThat(answer.path("notes").toString()).contains("10000 of 10002 tasks");
  }

  @Test
  void diff_acrossTheLoss_listsOnlyWhatChanged() {
    JsonNode answer = ask(new AuditQuery.Diff(second(20), second(30)));

    assertThat(facts(answer, "items", "details"))
        .containsExactly(
            "state up -> lost",
            "slot active -> unloaded, leases 1 -> 0",
            "state running -> submitted, node %s -> none, reason none -> its lease ended"
                .formatted(NODE));
  }

  @Test
  void whyTask_thatUsedAnothersLoad_namesThatLoadAndTheLoss() {
    JsonNode answer = ask(new AuditQuery.WhyTask(new TaskId("t1"), second(40), false));

    assertThat(facts(answer, "items", "type"))
        .containsExactly(
            "component.discovery-started",
            "component.bundle-cached",
            "component.load-started",
            "component.slot-activated",
            "task.submitted",
            "task.placed",
            "component.lease-granted",
            "task.running",
            "fleet.node-lost",
            "component.lease-voided",
            "task.attempt-lost");
    assertThat(String.join("\n", facts(answer, "items", "says")))
        .doesNotContain("submitted task t0")
        .contains("key cdcdcdcdcdcd")
        .contains("5000 bytes from the trusted source mirror");
    assertThat(answer.path("notes").toString()).contains("name no task", "0.1.0");
  }

  @Test
  void whyInstance_atAnEarlierTime_endsWithItsHolder() {
    JsonNode answer = ask(new AuditQuery.WhyInstance("ab", new ComponentId("counter"), second(25)));

    assertThat(facts(answer, "items", "says").getLast()).contains("granted the lease of task t1");
    assertThat(answer.path("summary").asText()).contains("counter@1.0.0 was active with 1 lease");
  }

  @Test
  void whyInstance_ofADownloadFromAPeer_namesTheNode() {
    KeyId key = new KeyId("cd".repeat(32));
    var sources = List.of(new SourceBytes("peer:" + NODE, SourceKind.PEER, 7));
    Digest root = Digest.of(new byte[0]);
    log.instance(
        "counter",
        new ComponentEvent.BundleCached(
            WrittenLog.VERSION,
            new BundleEvidence(root, root, key, "allowed", sources, 7, 1, 1, 0)));

    JsonNode answer = ask(new AuditQuery.WhyInstance("ab", new ComponentId("counter"), second(40)));

    assertThat(String.join("\n", facts(answer, "items", "says")))
        .contains("7 bytes from node " + NODE);
  }

  @Test
  void whyInstance_ofAnOlderVersion_explainsItsLoad() {
    ComponentId counter = new ComponentId("counter");
    Version newer = Version.parse("2.0.0");
    Digest root = Digest.of(new byte[1]);
    log.instance("counter", new ComponentEvent.DiscoveryStarted(newer, root, 1));
    log.instance("counter", new ComponentEvent.LoadStarted(newer, 2, root, 1));

    JsonNode answer =
        ask(new AuditQuery.WhyInstance("ab", counter, second(40), WrittenLog.VERSION));

    assertThat(String.join("\n", facts(answer, "items", "says")))
        .contains("decided to load counter@1.0.0 as generation 1 for task t0")
        .doesNotContain("2.0.0");
    assertThat(answer.path("summary").asText()).contains("counter@1.0.0 was unloaded");
    assertThat(ask(new AuditQuery.WhyInstance("ab", counter, second(25), newer)).toString())
        .contains("counter@2.0.0 was not among the last");
  }

  @Test
  void queries_thatTheLogCannotAnswer_areRefusedWithTheReason() {
    refuses(new AuditQuery.Diff(second(-1), second(30)), "before the log began");
    refuses(new AuditQuery.WhyTask(new TaskId("t"), second(30), false), "such as t0 and t1");
    refuses(new AuditQuery.WhyTask(new TaskId("t1"), second(15), false), "there was no 't1'");
    refuses(
        new AuditQuery.WhyInstance("ab", new ComponentId("count"), second(30)), "no 'ab/count'");
    log.drop("Task|t1", 2);
    refuses(new AuditQuery.WhyTask(new TaskId("t1"), second(30), false), "breaks the hash chain");
  }

  private void refuses(AuditQuery query, String message) {
    assertThatExceptionOfType(AuditException.class)
        .isThrownBy(() -> log.ask(query))
        .withMessageContaining(message);
  }

  private JsonNode ask(AuditQuery query) {
    return Json.MAPPER.valueToTree(log.ask(query));
  }

  private static List<String> facts(JsonNode answer, String list, String key) {
    return answer
        .path(list)
        .valueStream()
        .map(item -> item.path("facts").path(key).asText())
        .toList();
  }
}
