package io.mycelium.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.mycelium.actors.agent.memory.MemoryReading;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.reputation.Reputation;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.node.api.Metric;
import io.mycelium.runtime.memory.MemoryLimits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class NodeMetricsTest {
  @Test
  void leakedLoaders_areAGauge() {
    Metric metric = NodeMetrics.leakedLoaders(List.of("a@1.0.0#1", "b@1.0.0#2"));

    assertThat(metric.name()).isEqualTo("leaked_loaders");
    assertThat(metric.type()).isEqualTo(Metric.Type.GAUGE);
    assertThat(metric.value()).isEqualTo(2.0);
    assertThat(NodeMetrics.leakedLoaders(List.of()).value()).isZero();
  }

  @Test
  void evictions_thatWereFollowedByAReloadWithinAMinute_areACounterBesideAll() {
    MemoryLimits limits = new MemoryLimits(1, 2, 3, Duration.ZERO);

    assertThat(NodeMetrics.of(new MemoryReading(limits, 0, 0, 0, 7, 2, 3, 0, List.of())))
        .filteredOn(metric -> metric.type() == Metric.Type.COUNTER)
        .extracting(Metric::name, Metric::value)
        .contains(
            tuple("evictions_total", 7.0),
            tuple("evictions_regretted_total", 2.0),
            tuple("idle_unloads_regretted_total", 3.0));
  }

  @Test
  void peer_thatSentAWrongChunk_isNamed() {
    NodeId liar = new NodeId("a".repeat(NodeId.LENGTH));
    Reputation opinions =
        new Reputation(liar, () -> Instant.EPOCH.plusSeconds(1), new SplittableRandom(1));
    assertThat(NodeMetrics.ofPeers(opinions)).hasSize(1);

    SourceId source = P2PClient.sourceId(liar);
    Digest one = Digest.of(new byte[] {1});
    Digest other = Digest.of(new byte[] {2});
    opinions.learn(
        new DownloadReport(
            one,
            Duration.ofSeconds(1),
            Map.of(source, new DownloadReport.SourceUse(SourceKind.PEER, 0, 0, 0, "lied")),
            List.of(new DownloadReport.Blame(source, 0, one, other)),
            0,
            0,
            0));

    List<Metric> metrics = NodeMetrics.ofPeers(opinions);
    assertThat(metrics.getFirst().labels()).containsEntry("peer", liar.value());
    assertThat(metrics.getLast().value()).isEqualTo(1);
  }
}
