package io.mycelium.node.api.view;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.keyvalue.KeyValueEntry;
import io.mycelium.actors.keyvalue.KeyValueReply;
import io.mycelium.api.ComponentId;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.audit.views.TaskView;
import io.mycelium.distribution.extension.BundledExtensions;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.distribution.extension.Table;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Resource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class DeclaredTablesTest {
  private static final Extension MACHINES =
      BundledExtensions.of(new ComponentId("vm-manager")).orElseThrow();
  private static final Table TABLE = MACHINES.tables().getFirst();
  private static final TaskTable ROWS = new TaskTable(MACHINES, (Table.Tasks) TABLE.source());

  @Test
  void row_ofATaskWithoutAStatus_hasTheGroupsOfItsProgress() {
    assertThat(row("vm.web.2", "running", "paused; replicas: aa bb").facts())
        .containsEntry("machine", "web")
        .containsEntry("state", "paused")
        .containsEntry("replicas", List.of("aa", "bb"))
        .containsEntry("detail", "")
        .containsEntry("task", "vm.web.2")
        .containsEntry("ended", false);
    assertThat(row("other", "running", "").facts())
        .containsEntry("machine", "other")
        .containsEntry("state", "starting")
        .containsEntry("replicas", List.of());
  }

  @Test
  void row_ofAFailedTask_hasThePlainMessage() {
    Resource task = TaskView.of(line("vm.web.1", "failed", "[no-disk] no disk\n  at a.B.c"));

    assertThat(task.facts()).containsEntry("code", "no-disk").containsEntry("message", "no disk");
    assertThat(ROWS.row(task).facts())
        .containsEntry("state", "failed")
        .containsEntry("detail", "no disk")
        .containsEntry("ended", true);
  }

  @Test
  void row_withAStatus_keepsItsIdentity() {
    Map<String, Object> task =
        new HashMap<>(TaskView.of(line("vm.web.1", "running", "paused")).facts());
    task.put(
        "status",
        Map.of("state", 7, "load", 3, "machine", "x", "node", "x", "task", "x", "ended", true));

    assertThat(DeclaredTables.completed(TABLE, ROWS.row(new Resource("vm.web.1", task))).facts())
        .containsEntry("state", "7")
        .containsEntry("load", 3)
        .containsEntry("detail", "paused")
        .containsEntry("machine", "web")
        .containsEntry("node", "n")
        .containsEntry("task", "vm.web.1")
        .containsEntry("ended", false);
  }

  @Test
  void includes_ofAnotherOperationOrComponent_isFalse() {
    assertThat(ROWS.includes(line("a", "running", ""))).isTrue();
    assertThat(ROWS.includes(line("pause", List.of("vm-manager")))).isFalse();
    assertThat(ROWS.includes(line("host", List.of("other", "vm-manager")))).isFalse();
  }

  @Test
  void page_ofAStore_showsAnyValueAndContinuesAtItsCursor() {
    String deep = "[".repeat(30) + "]".repeat(30);
    var stored =
        new TreeMap<>(
            Map.of("p/a", "{\"n\":1,\"m\":null}", "p/B", "text", "p/c", "[2]", "p/d", deep));
    StoreTable rows =
        new StoreTable(
            "p/",
            after ->
                new KeyValueReply.Entries(
                    stored.tailMap(after, false).entrySet().stream()
                        .limit(1)
                        .map(
                            is ->
                                new KeyValueEntry(
                                    is.getKey(), is.getValue().getBytes(UTF_8), 1, 1, false))
                        .toList(),
                    true));

    ListPage first = rows.page(query("", ""));
    assertThat(first.items())
        .containsExactly(
            new Resource("B", Map.of("value", "text")), new Resource("a", Map.of("n", 1)));
    assertThat(rows.page(query("", first.next())))
        .isEqualTo(
            ListPage.of(
                List.of(
                    new Resource("c", Map.of("value", List.of(2))),
                    new Resource("d", Map.of("value", deep)))));
    assertThat(rows.page(query("b", "")).items()).extracting(Resource::name).containsExactly("B");
  }

  private static DeclaredTables.Query query(String row, String cursor) {
    return new DeclaredTables.Query(
        false, row, new ListQuery("", "", "", null, null, false, 2, cursor));
  }

  private static Resource row(String id, String state, String reason) {
    return DeclaredTables.completed(TABLE, ROWS.row(TaskView.of(line(id, state, reason))));
  }

  private static TaskLine line(String id, String state, String reason) {
    var submission = new TaskLine.Submission(id, 1, 1, "k", List.of("vm-manager"), "host");
    return new TaskLine(submission, state, 1, "n", reason, 1);
  }

  private static TaskLine line(String operation, List<String> components) {
    var submission = new TaskLine.Submission("a", 1, 1, "k", components, operation);
    return new TaskLine(submission, "running", 1, "n", "", 1);
  }
}
