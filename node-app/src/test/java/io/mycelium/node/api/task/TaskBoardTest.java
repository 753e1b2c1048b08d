package io.mycelium.node.api.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.audit.views.TaskView;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.machine.settings.ViewSettings;
import io.mycelium.persistence.FeedScan;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import io.mycelium.runtime.event.Openness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TaskBoardTest {
  private static final NodeId ONE = new NodeId("1".repeat(64));
  private static final NodeId TWO = new NodeId("2".repeat(64));
  private static final Cause CAUSE = Cause.of("operator", "submit");
  private static final ViewSettings ALL = new ViewSettings(100, Duration.ZERO);

  @TempDir private Path directory;
  private JournalServer server;
  private JournalStore store;
  private long nowMs;

  /** Each event is a second after the one before: a, b and c are submitted at 1, 4 and 7 s. */
  @BeforeEach
  void open() {
    server = JournalServer.start(directory.resolve("journal"), 0);
    store = JournalStores.open(server.connectionFile());
    place("a", "red", ONE);
    write("a", new TaskEvent.Failed(1, "broken"));
    place("b", "blue", TWO);
    write("b", new TaskEvent.Succeeded(1, new byte[0]));
    place("c", "red", TWO);
  }

  @AfterEach
  void close() {
    store.close();
    server.close();
  }

  @Test
  void page_withFilters_keepsThoseThatPassAll() {
    TaskBoard board = board(ALL);

    assertThat(names(board, ListQuery.ALL)).containsExactly("a", "b", "c");
    assertThat(names(board, filter("failed", "", ""))).containsExactly("a");
    assertThat(names(board, filter("preparing", "", ""))).containsExactly("c");
    assertThat(names(board, filter("", "red", ""))).containsExactly("a", "c");
    assertThat(names(board, filter("", "red", TWO.value()))).containsExactly("c");
    Instant four = Instant.ofEpochSecond(4);
    assertThat(names(board, new ListQuery("", "", "", four, four.plusSeconds(3), false, 0, "")))
        .containsExactly("b");
    assertThatThrownBy(() -> board.page(filter("done", "", "")))
        .hasMessageContainingAll("'done'", "succeeded");
  }

  @Test
  void page_ofANodeThatATaskHasLeft_hasItUnlessAStateIsAsked() {
    ListQuery ofTwo = filter("", "", TWO.value());
    write("c", new TaskEvent.AttemptLost(1, "its node is lost", false));
    assertThat(names(board(ALL), ofTwo)).containsExactly("b", "c");

    write("c", new TaskEvent.Placed(2, ONE, 1, List.of()));
    board(ALL).save();
    TaskBoard restarted = board(ALL);

    assertThat(names(restarted, ofTwo)).containsExactly("b", "c");
    assertThat(restarted.countsByState(ofTwo)).isEqualTo(Map.of("succeeded", 1L, "moved", 1L));
    // A drain waits for these.
    assertThat(names(restarted, filter("placed", "", TWO.value()))).isEmpty();
    assertThat(names(restarted, filter("placed", "", ONE.value()))).containsExactly("c");
  }

  @Test
  void page_ofARetriedTask_hasTheTimeOfTheRetry_andEachEarlierNodeOnce() {
    write("a", new TaskEvent.Retried(1, CAUSE));
    write("a", new TaskEvent.Placed(2, ONE, 1, List.of()));
    write("a", new TaskEvent.Placed(3, TWO, 1, List.of()));
    board(ALL).save();

    List<TaskLine> lines = board(ALL).page(ListQuery.ALL).lines();

    assertThat(TaskView.of(lines.getFirst()).facts())
        .containsEntry("retried", Instant.ofEpochSecond(9).toString())
        .containsEntry("earlier-nodes", List.of(ONE.value()));
    assertThat(TaskView.of(lines.getLast()).facts()).doesNotContainKeys("retried", "earlier-nodes");
  }

  @Test
  void page_whileTasksAreAdded_neitherRepeatsNorSkips() {
    TaskBoard board = board(ALL);
    TaskIndex.Page first = board.page(newest(2, ""));
    place("d", "red", ONE);
    TaskIndex.Page second = board.page(newest(1, first.next()));

    assertThat(first.lines()).extracting(TaskLine::task).containsExactly("c", "b");
    assertThat(second.lines()).extracting(TaskLine::task).containsExactly("a");
    assertThat(second.next()).isEmpty();
    assertThat(names(board, newest(1, ""))).containsExactly("d");
    assertThatThrownBy(() -> board.page(newest(1, "x"))).hasMessageContaining("'x' is no cursor");
  }

  @Test
  void page_beyondTheLimits_leavesOutFinishedTasksUntilTheyAreRetried() {
    TaskBoard few = board(new ViewSettings(1, Duration.ZERO));
    TaskBoard recent = board(new ViewSettings(100, Duration.ofSeconds(3)));
    assertThat(names(few, ListQuery.ALL)).containsExactly("b", "c");
    assertThat(names(recent, ListQuery.ALL)).containsExactly("b", "c");
    nowMs += 60_000;
    assertThat(names(recent, ListQuery.ALL)).containsExactly("c");
    assertThat(recent.read("a")).map(TaskLine::node).contains(ONE.value());

    write("a", new TaskEvent.Retried(1, CAUSE));

    assertThat(names(few, ListQuery.ALL)).containsExactly("a", "b", "c");
    assertThat(names(recent, filter("submitted", "red", ""))).containsExactly("a");
  }

  @Test
  void page_withoutALimit_keepsItsReleasedSizeAndAllOpenTasks() {
    TaskIndex index = new TaskIndex(store.reader(), ALL, InstantSource.system());
    for (int i = 0; i < 10_002; i++) {
      var submission =
          new TaskLine.Submission("t" + i, i, i, "run-component", List.of("red"), "run");
      index.put(new TaskLine(submission, i == 0 ? "running" : "failed", 1, "", "", i));
    }

    assertThat(index.page(ListQuery.ALL).lines())
        .extracting(TaskLine::task)
        .hasSize(10_000)
        .startsWith("t0", "t3")
        .endsWith("t10001");
    assertThat(index.page(newest(0, "")).lines()).extracting(TaskLine::task).endsWith("t3", "t0");
  }

  @Test
  void page_afterARestart_usesOnlyACacheOfThisLogAndTheseSettings() throws IOException {
    Path file = directory.resolve("tasks.cache");
    board(ALL).save();
    write("a", new TaskEvent.Retried(1, CAUSE));
    place("d", "red", ONE);
    List<TaskLine> restarted = board(ALL).page(ListQuery.ALL).lines();
    Files.delete(file);
    assertThat(restarted).hasSize(4).isEqualTo(board(ALL).page(ListQuery.ALL).lines());

    // A line that the log does not have shows that the cache was used.
    TaskIndex cached = new TaskIndex(store.reader(), ALL, InstantSource.system());
    cached.put(
        new TaskLine(
            new TaskLine.Submission("x", 1, 1, "k", List.of("red"), "run"),
            "failed",
            1,
            "",
            "",
            1));
    SavedFile cache = new SavedFile(file, store.reader(), ALL::toString);
    SavedFile.Position end = cache.start().after(store.reader().eventsAfter(0, 100).getLast());
    cache.write(end, cached::write);

    assertThat(names(board(ALL), ListQuery.ALL)).containsExactly("x");
    assertThat(names(board(new ViewSettings(99, Duration.ZERO)), ListQuery.ALL)).startsWith("a");

    byte[] whole = Files.readAllBytes(file);
    // The last four bytes are the checksum.
    whole[whole.length - 6] ^= 1;
    Files.write(file, whole);
    assertThat(names(board(ALL), ListQuery.ALL)).containsExactly("a", "b", "c", "d");

    cache.write(
        new SavedFile.Position(end.basis(), end.index(), Digest.of(new byte[0])), cached::write);
    assertThat(names(board(ALL), ListQuery.ALL)).containsExactly("a", "b", "c", "d");
  }

  @Test
  void scan_forARarePrefix_passesWhatItLeftOutAndMissesNothing() {
    List<StoredRow> all = store.reader().eventsAfter(0, 100);
    FeedScan full = FeedScan.of(store.reader(), 0, "Task|a", 2);
    FeedScan rest = FeedScan.of(store.reader(), full.position(), "Task|a", 2);
    write("a", new TaskEvent.Retried(1, CAUSE));

    assertThat(full.position()).isEqualTo(all.get(1).ordering());
    assertThat(rest.rows()).containsExactly(all.get(2));
    assertThat(rest.position()).isEqualTo(all.getLast().ordering());
    assertThat(FeedScan.of(store.reader(), rest.position(), "Task|a", 2).rows()).hasSize(1);
  }

  private TaskBoard board(ViewSettings settings) {
    InstantSource clock = () -> Instant.ofEpochMilli(nowMs);
    return new TaskBoard(
        store.reader(), settings, directory.resolve("tasks.cache"), () -> "", clock);
  }

  private static List<String> names(TaskBoard board, ListQuery query) {
    return board.page(query).lines().stream().map(TaskLine::task).toList();
  }

  private static ListQuery filter(String state, String component, String node) {
    return new ListQuery(state, component, node, null, null, false, 0, "");
  }

  private static ListQuery newest(int limit, String cursor) {
    return new ListQuery("", "", "", null, null, true, limit, cursor);
  }

  private void place(String task, String component, NodeId node) {
    Work work =
        new Work(
            "run",
            new byte[0],
            Work.Requirements.NONE,
            new Work.OnCutOff.Stop(),
            Duration.ofHours(1));
    NetworkTask body =
        new NetworkTask.RunComponent(new ComponentId(component), VersionRange.ANY, work);
    write(task, new TaskEvent.Submitted(new TaskId(task), body, Digest.of(new byte[0]), CAUSE));
    write(task, new TaskEvent.Placed(1, node, 1, List.of()));
  }

  private void write(String task, TaskEvent event) {
    String id = "Task|" + task;
    nowMs += 1_000;
    Envelope envelope =
        Envelope.seal(
            new Envelope.Content(
                id,
                store.events().highest(id) + 1,
                TaskActor.EVENTS.encode(event),
                new HybridTime(nowMs, 0),
                1,
                CAUSE,
                Digest.of(new byte[0])));
    var _ =
        store
            .events()
            .append(List.of(NewEvent.sealed(envelope, "E")), Openness.of(List.of()))
            .join();
  }
}
