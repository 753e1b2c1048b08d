package io.mycelium.consensus.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mycelium.api.Members.Kind;
import io.mycelium.api.Members.Member;
import io.mycelium.api.NodeId;
import io.mycelium.api.json.Json;
import io.mycelium.consensus.api.Coordination;
import io.mycelium.kit.harness.ComponentHarness;
import io.mycelium.kit.harness.HarnessSlot;
import io.mycelium.kit.harness.HarnessTask;
import io.mycelium.support.Fields;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The life of one group, with each member in a process of its own. */
@Tag("consensus")
class RaftGroupEndToEnd {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String MEMBER = "raft: member of the group, with its data in ";

  @RegisterExtension
  final ComponentHarness harness =
      ComponentHarness.ofPrepared(Path.of("target/bundle"))
          .withSetting("raft.snapshot-entries", "20");

  private final List<HarnessTask> residents = new ArrayList<>();

  private final class Node {
    private final NodeId id;
    private HarnessSlot slot;
    private HarnessTask resident;

    Node(NodeId id, HarnessSlot slot) {
      this.id = id;
      this.slot = slot;
      become(Kind.DEDICATED_SCLEROTIUM);
      serve();
    }

    void become(Kind kind) {
      harness.members().set(new Member(id, kind, "", true, 1));
    }

    private void serve() {
      resident = slot.submit("serve", "{}");
      residents.add(resident);
    }

    void stop() {
      resident.cancel();
      var _ = resident.outcome();
    }

    void demote() {
      become(Kind.RHIZOMORPH);
      stop();
      assertThat(resident.log()).contains("raft: left the group");
    }

    Path data() {
      resident.awaitLog(MEMBER);
      return Path.of(
          resident.log().stream()
              .filter(line -> line.startsWith(MEMBER))
              .toList()
              .getLast()
              .substring(MEMBER.length()));
    }
  }

  private Node a;
  private Node b;
  private Node c;
  private Coordination store;

  @BeforeEach
  void start() {
    a = new Node(harness.members().self().node(), harness.slot());
    b = load("b");
    c = load("c");
    store = harness.service(Coordination.class, "^1.0.0");
  }

  @AfterEach
  void printLogs() {
    residents.forEach(task -> System.out.println(String.join("\n", task.log()) + "\n"));
    harness.log().forEach(System.out::println);
  }

  @Test
  void group_fromItsFounding_toARecovery_keepsItsData() throws IOException {
    serviceAndSnapshots();
    long token = store.lock("lock", "first", Duration.ofHours(1)).token();
    restartAll();
    assertThat(store.holder("lock")).contains(new Coordination.Holder("first", token));
    loseData();
    moveTheOnlyMember();
    loseQuorumAndRecover();

    Coordination.Holder kept = store.holder("lock").orElseThrow();
    assertThat(kept.owner()).isEqualTo("first");
    assertThat(kept.token()).isGreaterThan(token + 1000);
    assertThat(store.unlock("lock", kept.token())).isTrue();
    assertThat(store.lock("lock", "next", Duration.ofSeconds(1)).token())
        .isGreaterThan(kept.token());
    await().atMost(LIMIT).until(() -> store.holder("lock").isEmpty());
  }

  private void serviceAndSnapshots() {
    assertThat(store.compareAndSet("k", Optional.empty(), "kept")).isTrue();
    assertThatThrownBy(() -> store.put("k", "x".repeat(40_000)))
        .hasMessageContaining("40000 bytes, but the limit is 32768");
    assertThat(
            b.slot.submit("raft.cas", "{\"key\":\"k\",\"expect\":\"\",\"value\":\"\"}").failure())
        .contains("'expect' is unknown");
    // More than one segment of the log, so that a snapshot removes entries.
    for (int i = 0; i < 200; i++) {
      store.put("large-" + i % 50, i + "x".repeat(30_000));
    }
    awaitMembers(a, b, c);
    assertThat(members()).allMatch(member -> member.number("snapshot") > 100);
  }

  private void restartAll() {
    Stream.of(a, b, c).forEach(node -> harness.unload(node.slot));
    a.slot = harness.load();
    b.slot = harness.loadOn(b.id);
    c.slot = harness.loadOn(c.id);
    Stream.of(a, b, c).forEach(Node::serve);
    // Three JVMs that start at once can take longer than a call waits for a quorum.
    Stream.of(a, b, c).forEach(node -> node.resident.awaitLog(MEMBER));
    assertThat(store.get("large-49")).contains(199 + "x".repeat(30_000));
  }

  private void loseData() throws IOException {
    Path deleted = c.data();
    c.stop();
    FileUtils.deleteFully(deleted);
    c.serve();
    assertThat(c.data()).isNotEqualTo(deleted);
    awaitMembers(a, b, c);

    Path damaged = b.data();
    b.stop();
    try (Stream<Path> files = Files.walk(damaged)) {
      for (Path file :
          files.filter(each -> each.toString().matches(".*snapshot[.\\d_]+")).toList()) {
        Files.writeString(file, "damaged");
      }
    }
    b.serve();
    assertThat(b.data()).isNotEqualTo(damaged);
    awaitMembers(a, b, c);
  }

  /** All data ends up on a node that got it by a snapshot, and then on one with an old log. */
  private void moveTheOnlyMember() {
    a.demote();
    b.demote();
    awaitMembers(c);
    store.put("k", "moved");
    a.become(Kind.DYNAMIC_SCLEROTIUM);
    a.serve();
    c.demote();
    awaitMembers(a);
    assertThat(store.get("k")).contains("moved");
    assertThat(store.get("large-0")).contains(150 + "x".repeat(30_000));
  }

  private void loseQuorumAndRecover() {
    b.become(Kind.DYNAMIC_SCLEROTIUM);
    b.serve();
    awaitMembers(a, b);
    assertThat(a.slot.submit("raft.status", "{}").result()).contains("\"recoveries\":0");
    b.stop();

    HarnessTask status = a.slot.submit("raft.status", "{}");
    HarnessTask unconfirmed = a.slot.submit("raft.recover", "{}");
    assertThat(c.slot.submit("raft.put", "{\"key\":\"k\",\"value\":\"refused\"}").failure())
        .contains("no quorum", "changed nothing", b.id + ", the member does not answer");
    assertThat(status.result()).contains("\"quorum\":false", "unreachable");
    assertThat(unconfirmed.failure()).contains("confirm=true", a.id.toString());

    assertThat(c.slot.run("raft.recover", "{\"confirm\":true}"))
        .contains("\"quorum\":true", "\"recoveries\":1");
    b.serve();
    awaitMembers(a, b);
    a.demote();
    assertThat(store.get("k")).contains("moved");
  }

  private Node load(String digit) {
    NodeId id = new NodeId(digit.repeat(NodeId.LENGTH));
    return new Node(id, harness.loadOn(id));
  }

  private void awaitMembers(Node... nodes) {
    List<String> expected = Stream.of(nodes).map(node -> node.id.value()).toList();
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(
            () ->
                assertThat(members())
                    .allMatch(member -> member.has("applied"))
                    .map(member -> member.text("node"))
                    .isEqualTo(expected));
  }

  private List<Fields> members() {
    Object members = Json.object(a.slot.run("raft.status", "{}").getBytes(UTF_8)).get("members");
    return ((List<?>) requireNonNull(members))
        .stream().map(member -> Fields.of(Json.bytes(member))).toList();
  }
}
