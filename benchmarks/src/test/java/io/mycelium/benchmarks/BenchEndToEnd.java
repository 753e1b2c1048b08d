package io.mycelium.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.benchmarks.measure.Row;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every benchmark at a small size. {@link BenchRun} checks each row; nothing asserts a timing. */
final class BenchEndToEnd {
  @TempDir private Path temp;

  /** Untagged, so that the quick tests notice when the launcher loses benchmarks or baselines. */
  @Test
  void acquire_hasItsBaselines() throws Exception {
    assertThat(metrics("acquire --warm-up 10 --operations 1000"))
        .contains(
            "handle taken and given back",
            "the same, beside concurrent map with an atomic counter",
            "the same, beside Felix getService and ungetService",
            "the same, beside PF4J getPlugin and its state",
            "lease on disk, by a durable command");
  }

  @Test
  @Tag("bench")
  void unload_leaksNothingAndHasItsBaselines() throws Exception {
    assertThat(metrics("unload --cycles 10"))
        .contains(
            "leaked class loaders",
            "growth of metaspace after the warm-up",
            "cycle, median",
            "cycle without its journal writes, by Felix",
            "the same, by PF4J");
  }

  @Test
  @Tag("bench")
  void start_measuresTheInstallationAndTheCache() throws Exception {
    List<Row> rows = new BenchRun(temp).withStartupCache().rows("start");

    assertThat(rows)
        .extracting(Row::metric)
        .contains(
            "process start to READY",
            "the same, fastest round",
            "the same, slowest round",
            "start-up cache");
    assertHold(rows, "installation");
  }

  @Test
  @Tag("bench")
  void task_hasItsBaselines() throws Exception {
    assertThat(metrics("task --warm-up 100"))
        .contains(
            "submit to done, by a durable command",
            "the same, lowest of the rounds",
            "the same, highest of the rounds",
            "submit to done, fastest round",
            "submit to done, slowest round",
            "forced insert");
  }

  @Test
  @Tag("bench")
  void load_measuresPeerDiskAndMemory() throws Exception {
    assertThat(metrics("load --warm-up 10 --megabytes 4"))
        .contains(
            "from a peer to the first task, without its journal writes, by the pipe",
            "disk hit, fastest round",
            "memory hit, by a durable command");
  }

  @Test
  @Tag("bench")
  void tiers_measuresEachTier() throws Exception {
    assertThat(metrics("tiers --calls 100"))
        .contains(
            "a call in the tier layer, median",
            "a call in the tier process, median",
            "a call in the tier wasm, median",
            "memory of the process");
  }

  @Test
  @Tag("bench")
  void neighbour_comparesEachTierAndMisbehaviourWithQuietCalls() throws Exception {
    assertThat(rows("neighbour"))
        .filteredOn(row -> row.baseline() != null && row.limit() != null)
        .extracting(Row::metric)
        .contains(
            "layer, busy loop: median call",
            "process, allocation: median wait",
            "wasm, log flood: median call")
        .hasSize(3 * 3 * 2);
  }

  @Test
  @Tag("bench")
  void density_runsEveryComponent() throws Exception {
    assertThat(metrics("density --components 20"))
        .contains("missing of 20 components at work at once", "heap for each, most");
  }

  @Test
  @Tag("bench")
  void verify_acceptsTheManifest() throws Exception {
    assertThat(metrics("verify")).contains("accept a manifest, p99");
  }

  @Test
  @Tag("bench")
  void source_comparesWithCurl_andCountsRequests() throws Exception {
    assertThat(metrics("source --sizes 2"))
        .contains("2 MiB against curl", "2 MiB, to the registry");
  }

  @Test
  @Tag("bench")
  void program_comparesWithADirectStart_andWithCurl() throws Exception {
    assertThat(metrics("program --tasks 2 --size 2"))
        .contains(
            "task of /bin/true, beyond a direct start",
            "2 MiB to a task on another node, by curl and sha256sum");
  }

  @Test
  @Tag("bench")
  void revoke_reachesEveryNode() throws Exception {
    assertThat(metrics("revoke --nodes 2"))
        .contains("command to the end on a node, 2 nodes, p99", "command to its answer, median");
  }

  @Test
  @Tag("faults")
  void heal_measuresEachFault_andADrainCostsNoAttempt() throws Exception {
    List<Row> rows = rows("heal --outage 20");

    assertThat(rows)
        .extracting(Row::metric)
        .contains("host lost, worst", "sclerotium replaced after its loss is known, median");
    assertHold(rows, "attempts lost by a drain");
    assertHold(rows, ".*: work repeated");
  }

  @Test
  @Tag("bench")
  void swarmSimulation_meetsItsTargetsInVirtualTime() throws Exception {
    assertHold(rows("swarm-simulation --nodes 50"), ".*");
  }

  @Test
  @Tag("bench-swarm")
  void swarm_overLoopback_hasItsBaselines() throws Exception {
    assertThat(metrics("swarm one-node cpu-time --megabytes 32 --peers 2"))
        .contains(
            "B1 32 MB to 2: the last has it, by libtorrent",
            "B1 32 MB to 2: the last has it, by aria2c with 4 connections, verified",
            "B2 32 MB to 2: the last has it, ours",
            "B2 32 MB to 2: processor time for a GiB, by libtorrent, tuned",
            "B2 32 MB to 2: processor time for a GiB, ours in new JVMs");
  }

  @Test
  @Tag("bench-swarm")
  void swarm_overLinks_hasItsBaselines() throws Exception {
    assertThat(metrics("swarm shaped-links cold-start many-nodes --megabytes 4 --peers 2"))
        .contains(
            "B3 4 MB to 2: the last has it, by the bound, libtorrent",
            "B4 4 MB to 2: copies that left the source, curl, verified",
            "B5 4 MB to 2 cold nodes: copies that left the source, curl, verified",
            "B6 4 MB to 2: the last has it, by our static tree");
  }

  @Test
  @Tag("bench-swarm")
  void swarm_withCorruptPeersOrAKill_writesNoBadBytes() throws Exception {
    assertThat(metrics("swarm corrupt-peers resume --megabytes 4 --peers 2"))
        .contains(
            "B7 4 MB to 2, 1 liars: nodes with bad bytes on disk",
            "B8 4 MB, killed at half: fetched again",
            "B8 4 MB over a link, killed at half: nodes with bad bytes on disk",
            "B8 4 MB over a link, killed at half: sent beyond one copy, ours",
            "B8 4 MB over a link, killed at half: sent beyond one copy, libtorrent");
  }

  @Test
  @Tag("bench-swarm")
  void swarm_delta_hasItsBaselines() throws Exception {
    String sent = "B9 4 MB, 1 % edited: left the server, ";
    assertThat(metrics("swarm delta --megabytes 4"))
        .contains(sent + "zsync", sent + "zchunk", sent + "casync", sent + "rsync");
  }

  private static void assertHold(List<Row> rows, String metricPattern) {
    assertThat(rows)
        .filteredOn(row -> row.limit() != null && row.metric().matches(metricPattern))
        .isNotEmpty()
        .allMatch(Row::holds);
  }

  private List<Row> rows(String arguments) throws Exception {
    return new BenchRun(temp).rows(arguments);
  }

  private List<String> metrics(String arguments) throws Exception {
    return rows(arguments).stream().map(Row::metric).toList();
  }
}
