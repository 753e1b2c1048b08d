package io.mycelium.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.cassandra.CassandraImport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("years")
final class CassandraSealingTest extends SealingContract {
  private final CassandraLog cassandra = new CassandraLog();

  @AfterEach
  void close() {
    cassandra.close();
  }

  @Override
  JournalStore emptyStore() {
    return cassandra.store();
  }

  @Override
  Tampering tampering() {
    return cassandra;
  }

  @Override
  int eventsOfRound() {
    return 21_000;
  }

  @Test
  void fullBucketOfTheFeed_isRewritten_andACopyGoesOnFromTheBases(@TempDir Path folder)
      throws IOException {
    SignedLog log = new SignedLog(cassandra.store(), folder);
    log.begin("open");
    for (int from = 1; from < 101_000; from += 1_000) {
      log.write(STORE, KeyValueActor.EVENTS, puts(from, 1_000));
    }
    log.seal(LogSealer.FILE_BYTES);
    var _ = log.free();
    List<StoredRow> kept = log.feed();

    assertThat(kept).hasSize(5);
    assertThat(cassandra.pagesOfFirstBucket()).isOne();
    try (CassandraLog other = new CassandraLog()) {
      new CassandraImport(cassandra.store(), other.store(), _ -> {}).run(kept.getLast().ordering());
      assertThat(other.store().reader().eventsAfter(0, 99)).isEqualTo(kept);
      assertThat(other.store().events().highest(STORE)).isEqualTo(101_000);
      assertThat(other.store().reader().base(STORE)).isPresent();
    }
  }
}
