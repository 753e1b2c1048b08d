package io.mycelium.consensus.bft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.api.Members;
import io.mycelium.api.json.Json;
import io.mycelium.kit.harness.ComponentHarness;
import io.mycelium.kit.harness.HarnessSlot;
import io.mycelium.kit.harness.HarnessTask;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The engine with its threads, files and messages, on five nodes in one JVM. */
@Tag("consensus")
class BftEngineTest {
  @RegisterExtension final ComponentHarness harness = ComponentHarness.of(BftOnly.class.getName());

  private final Map<Integer, HarnessSlot> slots = new HashMap<>();
  private final Map<Integer, HarnessTask> residents = new HashMap<>();

  private static String field(String name, String value) {
    return new String(Json.bytes(Map.of(name, value)), UTF_8);
  }

  private static Map<String, @Nullable Object> parsed(String json) {
    return Json.object(json.getBytes(UTF_8));
  }

  private HarnessSlot slot(int node) {
    return slots.computeIfAbsent(node, _ -> harness.loadOn(SimulatedGroup.node(node)));
  }

  private void setKind(int node, Members.Kind kind) {
    harness.members().set(new Members.Member(SimulatedGroup.node(node), kind, "", true, 0.5));
  }

  private void promote(int node) {
    setKind(node, Members.Kind.DYNAMIC_SCLEROTIUM);
    residents.put(node, slot(node).submit("serve", "{}"));
  }

  private void demote(int node) {
    setKind(node, Members.Kind.RHIZOMORPH);
    Objects.requireNonNull(residents.get(node)).cancel();
  }

  private void awaitStatus(String... parts) {
    await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(300))
        .untilAsserted(() -> assertThat(harness.run("bft.status", "{}")).contains(parts));
  }

  private Map<String, @Nullable Object> submit(HarnessSlot slot, String value) {
    return parsed(slot.run("bft.submit", field("value", value)));
  }

  @Test
  void group_growsFromAHandover_ordersFromAnyNode_andRefusesBadInput() {
    promote(0);
    Map<String, @Nullable Object> first = submit(harness.slot(), "first");
    assertThat(first)
        .containsEntry("index", 1L)
        .containsEntry(
            "tolerance", "no fault is tolerated: that takes 4 members, and the group has 1");

    // The only member must hand over after its resident has ended.
    List.of(1, 2, 3, 4).forEach(this::slot);
    List.of(1, 2, 3, 4).forEach(this::promote);
    demote(0);
    awaitStatus("1 of 4 members may be silent or lie", "\"answering\":4");
    assertThat(submit(slot(0), "x".repeat(Value.MAX_BYTES))).containsEntry("index", 2L);
    String certificate = String.valueOf(first.get("certificate"));
    assertThat(parsed(slot(3).run("bft.verify", field("certificate", certificate))))
        .containsEntry("value", "first")
        .containsEntry("epoch", 1L);
    assertThat(
            harness
                .submit("bft.verify", field("certificate", certificate.substring(0, 80)))
                .failure())
        .contains("the certificate is not valid: it is cut short");
    assertThat(harness.submit("bft.submit", field("value", "é".repeat(8193))).failure())
        .contains("the value has 16386 bytes, the limit is 16384");

    var _ = harness.unload(Objects.requireNonNull(slots.remove(4)));
    assertThat(submit(slot(1), "third")).containsEntry("index", 3L);
    assertThat(submit(harness.slot(), "fourth")).containsEntry("index", 4L);
    assertThat(harness.run("trust.scores", "{}")).contains("\"leads\":false");

    harness.network().disconnect(SimulatedGroup.node(3));
    await().pollDelay(Duration.ofSeconds(4)).until(() -> true);
    assertThat(harness.submit("bft.submit", field("value", "refused")).failure())
        .contains("no quorum: 2 of 4 BFT members answer, and 3 are needed");
    promote(4);
    assertThat(submit(slot(4), "fifth")).containsEntry("index", 5L).containsEntry("epoch", 2L);
    assertThat(Json.object(harness.store().get(ScorePublisher.KEY).orElseThrow().value()))
        .containsKey(SimulatedGroup.node(4).value());

    harness.network().reconnect(SimulatedGroup.node(3));
    harness.settings().set("bft.group", "second");
    assertThat(submit(harness.slot(), "anew")).containsEntry("index", 1L);
    assertThat(harness.submit("bft.verify", field("certificate", certificate)).failure())
        .contains("group=NAME");
  }
}
