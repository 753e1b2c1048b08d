package io.mycelium.services.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Updates;
import io.mycelium.api.Version;
import io.mycelium.support.Fields;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UpdateScheduleTest {
  private static NodeId node(String digit) {
    return new NodeId(digit.repeat(NodeId.LENGTH));
  }

  private static UpdateSchedule schedule(String json) {
    return UpdateSchedule.of(Fields.of(json.getBytes(UTF_8)));
  }

  @Test
  void plan_takesTheCanaryFromTheFirstZoneThatHasIt_andLeavesOutTheLastZone() {
    Map<NodeId, String> zones =
        Map.of(node("1"), "a", node("2"), "b", node("3"), "c", node("4"), "c", node("5"), "d");
    Updates.Available update =
        new Updates.Available(
            new ComponentId("app"),
            Version.parse("1.0.0"),
            Version.parse("1.1.0"),
            Updates.Decision.HELD,
            "",
            true,
            List.of(node("1"), node("4")));

    Updates.Plan plan = schedule("{\"components\":\"app\",\"zones\":\"d, c\"}").plan(update, zones);

    assertThat(plan.canaries()).containsExactly(node("4"));
    assertThat(plan.waves())
        .isEqualTo(List.of(List.of(node("5")), List.of(node("3")), List.of(node("1"))));
  }

  @Test
  void schedule_withABadField_isRefused() {
    assertThatThrownBy(() -> schedule("{}")).hasMessageContaining("field 'components'");
    assertThatThrownBy(() -> schedule("{\"components\":\"*\",\"soak\":\"10m\"}"))
        .hasMessageContaining("like PT10M");
    assertThatThrownBy(() -> schedule("{\"components\":\"*\",\"windows\":\"x\"}"))
        .hasMessageContaining("field 'windows' is unknown");
  }
}
