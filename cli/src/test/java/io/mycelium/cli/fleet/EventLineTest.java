package io.mycelium.cli.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.output.Display;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Resource;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class EventLineTest {
  private static final String NODE = "ab".repeat(32);

  @Test
  void event_fitsEveryWidth_andKeepsItsType() {
    Display display = new Display(() -> new NodeNames(Map.of(NODE, "node-1")), Instant.EPOCH);
    Map<String, Object> facts =
        Map.of(
            "at",
            "2026-03-04T05:06:07.123Z",
            "entity",
            "Component|" + NODE + "/network-services",
            "type",
            "component.verification-started",
            "event",
            Map.of("reason", "a\n\033" + "x".repeat(200)));
    JsonNode event = Json.MAPPER.valueToTree(new Resource("7", facts));

    assertThat(EventLine.fitted(event, display, 120, ZoneOffset.UTC))
        .isEqualTo(
            "    7 Mar 04 05:06:07 Component|node-1/network-services component.verification-started"
                + " reason=a\\n\\u001bxxxxxxxxxxxxxx...");
    for (int width = 80; width < 200; width++) {
      assertThat(EventLine.fitted(event, display, width, ZoneOffset.UTC))
          .hasSizeLessThanOrEqualTo(width)
          .contains("component.verification-started");
    }
  }
}
