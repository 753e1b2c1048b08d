package io.mycelium.benchmarks.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.benchmarks.BenchRun;
import io.mycelium.benchmarks.measure.Row;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("bench")
final class ScaleBenchEndToEnd {
  @ParameterizedTest
  @ValueSource(strings = {"cassandra", "postgresql"})
  void scale_withTwiceTheMembers_readsTheFeedNoMore(String store, @TempDir Path temp)
      throws Exception {
    List<Row> rows = new BenchRun(temp).rows("scale --members 3,6 --tasks 150 --store " + store);

    assertThat(rows)
        .extracting(Row::metric)
        .contains(
            store + ": 3 members: messages for each task",
            store + ": 6 members: statements for each task, by 3 members",
            store + ": 6 members: lost Paxos rounds for each task");
    assertThat(rows)
        .filteredOn(row -> row.metric().endsWith("feed reads for each task, by 3 members"))
        .singleElement()
        .matches(Row::holds);
    // Without shared pages there are 20 statements on Cassandra, and 68 rows on PostgreSQL.
    assertThat(rows)
        .filteredOn(row -> row.metric().equals(store + ": 3 members: feed reads for each task"))
        .singleElement()
        .matches(row -> row.value() < (store.equals("cassandra") ? 12 : 35));
  }
}
