package io.mycelium.audit.views;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.instance.ComponentDescription;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.Deferral;
import io.mycelium.runtime.lifecycle.Slot;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InstanceViewTest {
  private static final String PATH =
      "static org.example.Cache.ALL -> java.util.ArrayList.elementData -> its class loader";

  private static Slot slot(long generation, Slot.Phase phase, String detail) {
    Digest root = Digest.of("root".getBytes(StandardCharsets.UTF_8));
    return new Slot(
        Version.parse("1.0.0"), generation, root, 1, phase, detail, 100, Isolation.LAYER, "");
  }

  private static Map<String, Object> facts(Slot... slots) {
    return facts(List.of(), slots);
  }

  private static Map<String, Object> facts(List<Deferral> deferrals, Slot... slots) {
    ComponentState empty = ComponentState.EMPTY;
    ComponentState state =
        new ComponentState(
            1,
            0,
            slots.length,
            empty.bundles(),
            List.of(slots),
            empty.leases(),
            empty.attempts(),
            empty.voided(),
            empty.refused(),
            empty.conducts(),
            deferrals);
    return facts(state);
  }

  private static Map<String, Object> facts(ComponentState state) {
    return InstanceView.of(
            new ComponentDescription(
                new NodeId("ab".repeat(32)),
                new ComponentId("demo"),
                true,
                0,
                state,
                List.of(),
                Map.of("greeting", "mycelium.conf: 3")))
        .facts();
  }

  @Test
  void instance_withALeakedSlot_showsItWithItsPath() {
    Map<String, Object> facts = facts(slot(1, Slot.Phase.LEAKED, PATH));

    assertThat(facts).containsEntry("slot", "leaked").containsEntry("leaked", 1L);
    assertThat(facts.get("slots")).asString().contains("state=leaked").contains(PATH);
  }

  @Test
  void instance_thatWorksAgainAfterALeak_stillShowsIt() {
    assertThat(facts(slot(1, Slot.Phase.LEAKED, PATH), slot(2, Slot.Phase.ACTIVE, "")))
        .containsEntry("slot", "active")
        .containsEntry("leaked", 1L);
    assertThat(ResourceKind.INSTANCES.columns()).contains("leaked");
  }

  @Test
  void instance_thatHasPutOffItsReplacement_saysUntilWhenAndByWhat() {
    Deferral deferral =
        new Deferral(1, Version.parse("1.0.0"), Version.parse("2.0.0"), 0, 60_000, 2);

    assertThat(facts(List.of(deferral), slot(1, Slot.Phase.ACTIVE, "")).get("slots"))
        .asString()
        .contains(
            "deferred={to=2.0.0, until=1970-01-01T00:01:00Z, since=1970-01-01T00:00:00Z,"
                + " answers=2, at-most-until=1970-01-01T00:10:00Z}");
  }

  @Test
  void instance_ofWhatWasEvicted_saysWhy_fromMemoryAndFromTheDisk() {
    Version one = Version.parse("1.0.0");
    Digest root = Digest.of("root".getBytes(StandardCharsets.UTF_8));
    ComponentState state = ComponentState.EMPTY;
    for (ComponentEvent event :
        List.of(
            new ComponentEvent.Registered(1),
            new ComponentEvent.BundleFound(one, root, 10),
            new ComponentEvent.LoadStarted(one, 1, root, 1),
            new ComponentEvent.SlotActivated(1, 5, 100),
            new ComponentEvent.DrainStarted(1, "memory: needed for search 2.0.0"),
            new ComponentEvent.UnloadStarted(1, "memory: needed for search 2.0.0"),
            new ComponentEvent.SlotUnloaded(1, 5, 100, 1),
            new ComponentEvent.BundleRemoved(one, root, 10, "LEAST_RECENTLY_USED: room"))) {
      state = state.after(event);
    }
    Map<String, Object> facts = facts(state);

    assertThat(facts.get("slots"))
        .asString()
        .contains(
            "proven after 1 collections; reason for the unload: memory: needed for"
                + " search 2.0.0");
    assertThat(facts.get("bundles"))
        .asString()
        .contains("10 bytes freed; reason for the unload: LEAST_RECENTLY_USED: room");
  }

  @Test
  void instance_withSettings_showsTheirKeysAndWhereTheyAreSet() {
    assertThat(facts()).containsEntry("settings", Map.of("greeting", "mycelium.conf: 3"));
  }

  @Test
  void instance_withoutALeak_hasNone() {
    assertThat(facts(slot(1, Slot.Phase.UNLOADED, "proven"))).containsEntry("leaked", 0L);
  }
}
