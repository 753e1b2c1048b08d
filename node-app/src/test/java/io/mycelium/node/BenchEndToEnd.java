package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.node.api.http.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The benches, as far as they can be tested without a clock. */
final class BenchEndToEnd {
  @TempDir private Path temp;

  @SuppressWarnings("NullAway.Init")
  private Program program;

  @BeforeEach
  void start() {
    program = new Program(temp, "fleet");
  }

  @AfterEach
  void noOrphanSurvives() throws IOException, InterruptedException {
    program.run("down");
    program.assertNoOrphan();
  }

  @Test
  void benches_ofOneRound_writeRows() throws Exception {
    assertThat(rows("start", List.of()))
        .extracting(row -> row.path("metric").asText())
        .contains(
            "process start to READY",
            "the same, fastest round",
            "the same, slowest round",
            "installation",
            "start-up cache");
    assertThat(rows("task", List.of("--warm-up", "100")))
        .extracting(row -> row.path("metric").asText())
        .contains(
            "submit to done, by a durable command",
            "the same, lowest of the rounds",
            "the same, highest of the rounds",
            "submit to done, fastest round",
            "submit to done, slowest round",
            "forced insert");
  }

  // Rows about rivals are there only where their module was built before.
  @Test
  void benchesOfTheManager_ofOneRound_writeRows() throws Exception {
    assertThat(metrics("acquire", List.of("--warm-up", "10", "--operations", "1000")))
        .contains("handle taken and given back", "lease on disk, by a durable command");
    assertThat(metrics("unload", List.of("--cycles", "10")))
        .contains("leaked class loaders", "growth of metaspace after the warm-up", "cycle, median");
    assertThat(metrics("evict", List.of("--shorten", "100")))
        .contains("reloads, Zipf, components alike, by LRU", "reloads, demo, by LRU");
    assertThat(metrics("tiers", List.of("--calls", "100")))
        .contains(
            "a call in the tier process, median",
            "a call in the tier wasm, median",
            "memory of the process");
    assertThat(metrics("density", List.of("--components", "20")))
        .contains("missing of 20 components at work at once", "heap for each, most");
  }

  // Links are left out where the system has none for this user; a row says so.
  @Test
  void swarm_ofOneRound_bringsTheBundleToAllAndLeavesNothing() throws Exception {
    assertThat(metrics("swarm", List.of("B2", "B7", "B8", "--megabytes", "4", "--peers", "2")))
        .anyMatch(metric -> metric.startsWith("B2 4 MB to 2: the last has it, ours"))
        .contains("B2 4 MB to 2: processor time for a GiB, ours in new JVMs")
        .anyMatch(metric -> metric.matches("B7 (.*nodes with bad bytes on disk|left out.*)"))
        .anyMatch(metric -> metric.startsWith("B8 4 MB, killed at half: fetched again"))
        .anyMatch(metric -> metric.matches("B8 (.*sent beyond one copy, ours|has no rivals.*)"));
    assertThat(left(Path.of("/dev/shm"))).isEmpty();
    assertThat(left(Path.of("/run/netns"))).isEmpty();
  }

  @Test
  void revoke_ofOneRound_reachesEveryNode() throws Exception {
    assertThat(metrics("revoke", List.of("--nodes", "2")))
        .contains("command to the end on a node, 2 nodes, p99", "command to its answer, median");
  }

  private static List<Path> left(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("mycelium-bench"))
          .toList();
    }
  }

  private List<String> metrics(String bench, List<String> more) throws Exception {
    return rows(bench, more).stream().map(row -> row.path("metric").asText()).toList();
  }

  // Whether they hold depends on the machine, so both codes are fine.
  private List<JsonNode> rows(String bench, List<String> more) throws Exception {
    Path json = temp.resolve(bench + ".json");
    Path output = temp.resolve(bench + ".txt");
    List<String> command =
        new ArrayList<>(
            List.of(
                Program.HOME.resolve("mycelium").toString(),
                "bench",
                bench,
                "--rounds",
                "1",
                "--json",
                json.toString()));
    command.addAll(more);
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().put("MYCELIUM_SKIP_BUILD", "1");
    int code = builder.start().waitFor();
    assertThat(code).as(Files.readString(output)).isBetween(0, 1);
    assertThat(json).as(Files.readString(output)).exists();
    List<JsonNode> rows = new ArrayList<>();
    Json.MAPPER.readTree(Files.readString(json)).forEach(rows::add);
    boolean all = true;
    for (JsonNode row : rows) {
      List<String> keys = new ArrayList<>();
      row.fieldNames().forEachRemaining(keys::add);
      assertThat(keys)
          .containsExactly(
              "bench", "metric", "unit", "value", "baseline", "ratio", "limit", "holds");
      assertThat(row.path("bench").asText()).isEqualTo(bench);
      assertThat(row.path("value").isNumber()).isTrue();
      assertThat(row.path("limit").isNull() && !row.path("holds").asBoolean()).isFalse();
      all &= row.path("holds").asBoolean();
    }
    assertThat(code).isEqualTo(all ? 0 : 1);
    return rows;
  }
}
