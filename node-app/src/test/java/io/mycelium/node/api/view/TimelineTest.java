package io.mycelium.node.api.view;

import static io.mycelium.audit.replay.WrittenLog.NODE;
import static io.mycelium.audit.replay.WrittenLog.second;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.fleet.FleetEvent;
import io.mycelium.actors.node.NodeEvent;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.ComponentId;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.audit.replay.WrittenLog;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Lease;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The replay of {@code audit at} is the oracle of the index. */
final class TimelineTest {
  private static final int TASKS = 20;

  @TempDir private Path directory;
  private final WrittenLog log = new WrittenLog();
  private final List<Instant> replayed = new ArrayList<>();

  /** Task n runs from second 2n for one second; then the node is lost, and t1 is retried. */
  @BeforeEach
  void history() {
    log.download("counter", "t1");
    log.load("counter", "t1");
    for (int n = 1; n <= TASKS; n++) {
      log.at(2L * n);
      log.submit("t" + n, "counter");
      Lease lease = log.grant("counter", "t" + n);
      log.task("t" + n, new TaskEvent.Running(1, List.of(lease)));
      log.at(2L * n + 1);
      log.instance("counter", new ComponentEvent.LeaseReleased(lease));
      log.task("t" + n, new TaskEvent.Failed(1, "reason " + n));
    }
    log.at(45);
    log.unload("counter", "idle");
    log.fleet(new FleetEvent.NodeLost(NODE, 1));
    log.task("t1", new TaskEvent.Retried(1, Cause.of("bob", "retry")));
  }

  @Test
  void at_everySecond_equalsTheReplay_withoutReplaying() {
    Timeline timeline = timeline(Timeline.CAPACITY);
    for (int second = 0; second <= 46; second++) {
      JsonNode indexed = at(timeline, second, ListQuery.ALL);
      JsonNode oracle =
          Json.MAPPER.valueToTree(log.ask(new AuditQuery.At(second(second), AuditQuery.KINDS, "")));
      // Only the replay reads the release log, and names who ran what.
      oracle
          .path("tasks")
          .forEach(
              task ->
                  task.withObjectProperty("facts")
                      .remove(List.of("version", "signer", "principal")));
      assertThat(shown(indexed.at("/tasks/items"))).isEqualTo(shown(oracle.path("tasks")));
      assertThat(shown(indexed.path("nodes"))).isEqualTo(shown(oracle.path("nodes")));
      assertThat(shown(indexed.path("instances"))).isEqualTo(shown(oracle.path("instances")));
    }
    assertThat(replayed).isEmpty();
    assertThat(at(timeline, 6, ListQuery.ALL).path("task-counts"))
        .hasToString("{\"failed\":2,\"running\":1}");
  }

  @Test
  void at_ofANodeThatATaskHasLeft_hasThatTask_alsoInAReplay() {
    ListQuery query = new ListQuery("", "", NODE.value(), null, null, false, 1, "");
    log.at(47);
    for (int n = 0; n < 100; n++) {
      log.submit("waiting" + n, "counter");
    }

    for (long capacity : List.of(10_000L, 50L)) {
      assertThat(at(timeline(capacity), 45, query).path("tasks").findValuesAsText("task"))
          .containsExactly("t1");
    }
    assertThat(replayed).containsExactly(second(45));
  }

  @Test
  void at_withASearch_pagesTheNewestFirst() {
    Timeline timeline = timeline(Timeline.CAPACITY);
    JsonNode first = at(timeline, 25, search("")).path("tasks");
    JsonNode second = at(timeline, 25, search(first.path("next").asText())).path("tasks");

    assertThat(first.findValuesAsText("task")).containsExactly("t12", "t11", "t10");
    assertThat(second.findValuesAsText("task")).containsExactly("t1");
    assertThat(second.has("next")).isFalse();
  }

  @Test
  void at_whenTheIndexIsFull_replaysOldTimes_andKeepsARetriedTask() {
    Timeline timeline = timeline(50);
    JsonNode recent = at(timeline, 45, ListQuery.ALL);
    JsonNode old = at(timeline, 4, ListQuery.ALL);

    assertThat(recent.path("tasks").findValuesAsText("task"))
        .contains("t1", "t20")
        .doesNotContain("t2");
    assertThat(recent.path("notes").toString()).contains("left out");
    assertThat(old.path("tasks").findValuesAsText("state")).containsExactly("failed", "running");
    assertThat(replayed).containsExactly(second(4));
  }

  @ParameterizedTest
  @ValueSource(longs = {50, Timeline.CAPACITY})
  void at_fromASavedCopy_equalsTheIndexOfTheWholeLog(long capacity) {
    Timeline whole = timeline(capacity);
    var _ = at(whole, 45, ListQuery.ALL);
    timeline(capacity).save();
    log.at(46);
    log.task("t2", new TaskEvent.Retried(1, Cause.of("bob", "retry")));
    log.load("counter", "t2");
    log.use("counter", "t2");
    Timeline restarted = timeline(capacity);

    var _ = log.rowsRead();
    var _ = at(restarted, 46, ListQuery.ALL);

    assertThat(log.rowsRead()).isLessThan(TASKS);
    for (int second = 0; second <= 47; second++) {
      assertThat(at(restarted, second, ListQuery.ALL)).isEqualTo(at(whole, second, ListQuery.ALL));
    }
  }

  @Test
  void index_pastTheHorizon_keepsNothingOfAForgottenNodesInstances() throws IOException {
    log.node(new NodeEvent.Lost(1));
    timeline(50).save();
    Path saved = directory.resolve("timeline.cache");
    assertThat(Files.readString(saved, StandardCharsets.ISO_8859_1)).contains(NODE + "/counter");

    log.fleet(new FleetEvent.WorkerForgotten(NODE));
    for (int n = 1; n <= 100; n++) {
      log.at(45L + n);
      log.submit("later" + n, "counter");
    }
    timeline(50).save();

    assertThat(Files.readString(saved, StandardCharsets.ISO_8859_1))
        .doesNotContain(NODE + "/counter");
  }

  @Test
  void aNodeThatHasStopped_isShownSo_andHasNothingLoaded() {
    WrittenLog stopped = new WrittenLog();
    stopped.download("counter", "t1");
    stopped.load("counter", "t1");
    stopped.at(10);
    stopped.node(new NodeEvent.Stopping(1));

    Function<Integer, JsonNode> nodeAt =
        at ->
            Json.MAPPER
                .valueToTree(stopped.ask(new AuditQuery.At(second(at), AuditQuery.KINDS, "")))
                .at("/nodes/0/facts");

    assertThat(nodeAt.apply(9).has("stopped")).isFalse();
    assertThat(nodeAt.apply(10).path("stopped").asBoolean()).isTrue();
    assertThat(
            InstanceLife.read(stopped, new InstanceId(NODE, new ComponentId("counter"))).stages())
        .filteredOn(stage -> stage.stage().equals("loaded"))
        .singleElement()
        .extracting(stage -> stage.to())
        .isEqualTo(second(10));
  }

  private static ListQuery search(String cursor) {
    return new ListQuery("", "", "", null, null, true, 3, cursor, " T1");
  }

  private Timeline timeline(long capacity) {
    return new Timeline(
        (query, _) -> {
          replayed.add(((AuditQuery.At) query).time());
          return log.ask(query);
        },
        () -> second(50),
        capacity,
        new SavedFile(directory.resolve("timeline.cache"), log, () -> ""));
  }

  private static JsonNode at(Timeline timeline, int second, ListQuery query) {
    return Json.MAPPER.valueToTree(timeline.at(second(second), query));
  }

  /** Without the two facts that the index does not keep. */
  private static JsonNode shown(JsonNode items) {
    String text = items.toString().replaceAll(",\"created\":\"[^\"]*\"|,\"holders\":\\[[^]]*]", "");
    return Json.readObject(
        "{\"items\": %s}".formatted(text).getBytes(StandardCharsets.UTF_8), "items");
  }
}
