package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The demo as a newcomer runs it: the main job, on a fleet of four processes of its own. */
@Tag("slow")
final class DemoEndToEnd {
  private static final int STEPS = 24;

  @TempDir private Path temp;

  @Test
  void demo_fromOneCommand_seesAllOfIt() throws Exception {
    Path json = temp.resolve("demo.json");
    Path output = temp.resolve("output.txt");
    ProcessBuilder builder =
        new ProcessBuilder(
                Program.HOME.resolve("mycelium").toString(), "demo", "--json", json.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("MYCELIUM_SKIP_BUILD", "1");

    int code = builder.start().waitFor();

    assertThat(code).as(Files.readString(output)).isZero();
    String said = Files.readString(output);
    assertThat(said)
        .contains("All steps of the demo passed.")
        .containsSubsequence(
            "third node: from both peers",
            "a node counts a component's users",
            "an idle component is unloaded",
            "became a dynamic sclerotium",
            "rhizomorph -> dynamic-sclerotium",
            "a script is published",
            "4 ran, 0 reused",
            "0 ran, 4 reused")
        .containsPattern("node-\\d/network-services .* active +1 +2 ")
        .containsPattern("node-\\d preloaded network-services@")
        .containsPattern("\\d{8,} bytes came from the source, and 0 from 0 peers")
        .containsPattern(" 0 bytes came from the source, and \\d{8,} from 1 peer")
        .containsPattern(" 0 bytes came from the source, and \\d{8,} from 2 peers")
        .containsPattern("went on with the number \\d+")
        .contains("Next, run a script of your own")
        .doesNotContain("{\"")
        .doesNotContainPattern("[0-9a-f]{64}");
    JsonNode report = Json.MAPPER.readTree(json.toFile());
    List<String> keys = new ArrayList<>();
    report.fieldNames().forEachRemaining(keys::add);
    assertThat(keys).containsExactly("ok", "steps");
    assertThat(report.path("ok").asBoolean()).isTrue();
    assertThat(report.path("steps")).hasSize(STEPS);
    for (JsonNode step : report.path("steps")) {
      assertThat(step.path("ok").asBoolean()).isTrue();
      assertThat(said)
          .containsPattern("ok +" + Pattern.quote(step.path("name").asText()) + " +\\S");
      assertThat(step.path("figures").path("seconds").asDouble()).isPositive();
    }
  }
}
