package io.mycelium.node.api.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.DownloadReport.SourceUse;
import io.mycelium.distribution.download.Swarm;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SwarmViewTest {
  @Test
  void swarm_ofPeersAndASource_saysWhatEachGave() {
    Map<SourceId, SourceUse> sources = new LinkedHashMap<>();
    sources.put(new SourceId("peer:1"), new SourceUse(SourceKind.PEER, 300, 3, 7, ""));
    sources.put(new SourceId("peer:2"), new SourceUse(SourceKind.DISTANT_PEER, 100, 1, 9, "left"));
    sources.put(new SourceId("folder"), new SourceUse(SourceKind.TRUSTED, 50, 1, 1, ""));
    DownloadReport report =
        new DownloadReport(
            Digest.of(new byte[1]), Duration.ofMillis(10), sources, List.of(), 20, 0, 0);

    Resource shown =
        SwarmView.of(new Swarm("counter-1.0.0", Swarm.State.FETCHING, 900, 450, report));

    assertThat(shown.facts().keySet()).containsAll(ResourceKind.SWARMS.columns());
    assertThat(shown.facts())
        .containsEntry("state", "fetching")
        .containsEntry("progress", "50 %")
        .containsEntry("from-peers", 400L)
        .containsEntry("from-sources", 50L)
        .containsEntry("bytes-per-second", 45_000L)
        // 300 bytes in 7 ms, 100 in 9 and 50 in 1: 450 bytes would have taken 4.3 ms at once.
        .containsEntry("efficiency", "40 %")
        .containsEntry("links", Map.of("own-zone", 300L, "other-zone", 100L, "trusted", 50L))
        .containsEntry("duplicate-bytes", 20L);
    assertThat(shown.text("sources"))
        .contains("peer:2={link=other-zone, bytes=100, chunks=1", "trouble=left");
  }
}
