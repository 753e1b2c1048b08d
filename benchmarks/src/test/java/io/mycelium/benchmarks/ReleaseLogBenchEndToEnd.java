package io.mycelium.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.release.ReleaseLog;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("bench")
final class ReleaseLogBenchEndToEnd {
  @Test
  void releaseLog_withTheDocumentedHeap_holds20000Publications(@TempDir Path temp)
      throws Exception {
    List<Row> rows = new BenchRun(temp).withHeap("3g").rows("release-log --publications 20000");
    System.out.println(Rows.table(rows));

    assertThat(rows.getFirst().value()).isEqualTo(20_000);
    // A node may hold two copies.
    assertThat(rows.get(1).ratio()).isLessThan(ReleaseLog.HEAP_PER_BYTE / 2.0);
  }
}
