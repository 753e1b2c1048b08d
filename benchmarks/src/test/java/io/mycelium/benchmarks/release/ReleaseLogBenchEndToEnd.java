package io.mycelium.benchmarks.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.benchmarks.BenchRun;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Rows;
import io.mycelium.distribution.release.ReleaseLog;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("bench")
final class ReleaseLogBenchEndToEnd {
  @Test
  void releaseLog_withTheDefaultHeap_holds20000Publications(@TempDir Path temp) throws Exception {
    List<Row> rows = new BenchRun(temp).rows("release-log --publications 20000");
    System.out.println(Rows.table(rows));

    assertThat(rows.getFirst().value()).isEqualTo(20_000);
    assertThat(rows.get(1).value())
        .isLessThan(20_000.0 * ReleaseLog.HEAP_PER_STATEMENT / (1 << 20));
  }
}
