package io.mycelium.benchmarks.throughput;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.benchmarks.BenchRun;
import io.mycelium.benchmarks.measure.Row;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("bench")
final class ThroughputBenchEndToEnd {
  private static final String SMALL = " --tasks 30 --idle 2 --warm-up 2 --rest 1";

  @TempDir private Path temp;

  @Test
  void throughput_onH2_hasARowForEachTarget() throws Exception {
    List<Row> rows =
        new BenchRun(temp).rows("throughput --part commands,one-node,three-nodes" + SMALL);

    assertThat(rows)
        .filteredOn(row -> row.limit() != null)
        .extracting(Row::metric)
        .containsExactly(
            "commands: up with one node",
            "commands: get nodes",
            "commands: --version",
            "one-node: idle processor time",
            "one-node: idle memory",
            "one-node: processor time for each of 30 tasks",
            "one-node: written to the disk for each of 30 tasks",
            "one-node: time per task of the first 2 s, by a warm one",
            "one-node: processor time for each of 300 tasks",
            "one-node: written to the disk for each of 300 tasks",
            "one-node: time per task of 300 tasks, by that of 30 tasks",
            "one-node: one task alone",
            "one-node: memory 1 s after the load, by that before it",
            "one-node: time per task of 30 tasks, by a command",
            "one-node: time per task of 300 tasks, by a command",
            "three-nodes: processor time per task of 30 tasks, by one-node",
            "three-nodes: processor time per task of 300 tasks, by one-node");
    assertThat(rows)
        .extracting(Row::metric)
        .contains(
            "three-nodes: persisted commands",
            "three-nodes: finished, 30 tasks",
            "three-nodes: finished, 300 tasks",
            "three-nodes: idle processor time");
  }

  @Test
  void throughput_againstAnotherProgram_comparesTheRates() throws Exception {
    String against = " --against " + System.getProperty("mycelium.home");

    assertThat(
            new BenchRun(temp)
                .rows("throughput --part one-node --large 0 --only-bursts" + SMALL + against))
        .extracting(Row::metric)
        .contains("by the other version: one-node: finished, 30 tasks")
        .noneMatch(metric -> metric.contains("idle") || metric.contains("command"));
  }

  @Test
  void throughput_onPostgres_countsTheServerToo() throws Exception {
    assertThat(new BenchRun(temp).rows("throughput --part postgresql --large 0" + SMALL))
        .filteredOn(row -> row.metric().endsWith("each of 30 tasks, part of PostgreSQL"))
        .singleElement()
        .matches(row -> row.value() > 0);
  }

  @Test
  void throughput_onCassandra_countsTheServerToo() throws Exception {
    assertThat(new BenchRun(temp).rows("throughput --part cassandra --large 0" + SMALL))
        .extracting(Row::metric)
        .contains(
            "cassandra: finished, 30 tasks",
            "cassandra: processor time for each of 30 tasks, part of Cassandra")
        .noneMatch(metric -> metric.contains("300 tasks"));
  }
}
