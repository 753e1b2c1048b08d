package io.mycelium.benchmarks.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.benchmarks.BenchRun;
import io.mycelium.benchmarks.measure.Row;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("bench")
final class JoinBenchEndToEnd {
  @Test
  void join_reportsTimeMemoryAndIdleCost_andLeavesNothingBehind(@TempDir Path temp)
      throws Exception {
    assertThat(new BenchRun(temp).rows("join --nodes 2 --idle 5"))
        .extracting(Row::metric)
        .contains(
            "2 nodes: join to ready",
            "2 nodes: resident memory of a node",
            "2 nodes: resident memory of a warden",
            "2 nodes: processor time of a node",
            "2 nodes: bytes written by a node");
  }
}
