package io.mycelium.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import io.mycelium.actors.event.Openness;
import io.mycelium.persistence.SnapshotStore.Snapshot;
import io.mycelium.persistence.h2.JournalContract;
import io.mycelium.persistence.h2.Ledgers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.junit.jupiter.api.Test;

/**
 * What every store must do behind its ports. The tests share one store and use ids of their own.
 */
public abstract class StoreContract extends JournalContract {
  private static final SnapshotSelectionCriteria ANY = SnapshotSelectionCriteria.latest();

  /** Of the ids of this test. */
  protected final String prefix = UUID.randomUUID() + "|";

  private final String id = prefix + "a";

  /** A client of the store. */
  protected abstract JournalStore store();

  /** The connection file, for further clients. */
  protected abstract Path connectionFile();

  @Override
  protected Config journal() {
    return Ledgers.h2(connectionFile());
  }

  @Override
  protected List<StoredRow> stored(String persistenceId) {
    return store().reader().events(persistenceId, 1, Long.MAX_VALUE, JournalReader.MAX_LIMIT);
  }

  /** Events with these numbers, whose content is the writer's name. */
  public static List<NewEvent> events(String id, long from, long to, String writer) {
    return LongStream.rangeClosed(from, to)
        .mapToObj(n -> NewEvent.foreign(id, n, 4, "", writer.getBytes(StandardCharsets.UTF_8)))
        .toList();
  }

  private void append(String entity, long from, long to, Openness change) {
    store().events().append(events(entity, from, to, "first"), change).join();
  }

  private List<StoredRow> feed() {
    return store().reader().eventsAfter(0, prefix, JournalReader.MAX_LIMIT);
  }

  private Snapshot snapshot(long sequenceNr, byte[] bytes) {
    return new Snapshot(SnapshotMetadata.apply(id, sequenceNr, sequenceNr), 4, "m", bytes);
  }

  @Test
  void archive_ofAClosedEntity_leavesOnlyItsStubAndKeepsItsIdTaken() {
    append(id, 1, 3, Openness.CLOSED);
    append(prefix + "b", 1, 1, Openness.UNCHANGED);
    store().snapshots().save(snapshot(2, new byte[] {1}));
    Stub stub = new Stub(id, 3, new byte[] {7});

    assertThat(store().events().archive(stub)).isTrue();

    assertThat(store().events().archive(new Stub(id, 3, new byte[] {8}))).isTrue();
    assertThat(store().reader().stub(id)).contains(stub);
    assertThat(store().reader().stub(prefix + "b")).isEmpty();
    assertThat(store().reader().stubs(prefix, "", 10)).containsExactly(stub);
    assertThat(store().reader().stubs(prefix, id, 10)).isEmpty();
    assertThat(store().events().highest(id)).isEqualTo(3);
    assertThat(store().snapshots().latest(id, ANY)).isEmpty();
    for (long next : List.of(1L, 4L)) {
      assertThatThrownBy(() -> append(id, next, next, Openness.OPENED))
          .hasCauseInstanceOf(SecondWriterException.class);
    }
    assertThat(stored(id)).isEmpty();
    assertThat(store().reader().persistenceIds(prefix, "", 10)).containsExactly(prefix + "b");
    assertThat(feed()).isEqualTo(stored(prefix + "b"));
  }

  @Test
  void archive_ofAnOpenOrChangedEntity_changesNothing() {
    append(id, 1, 2, Openness.OPENED);
    assertThat(store().events().archive(new Stub(id, 2, new byte[0]))).isFalse();
    append(id, 3, 3, Openness.CLOSED);
    assertThat(store().events().archive(new Stub(id, 2, new byte[0]))).isFalse();
    assertThat(store().events().archive(new Stub(id, 4, new byte[0]))).isFalse();

    assertThat(stored(id)).hasSize(3);
    assertThat(store().reader().stubs(prefix, "", 10)).isEmpty();
  }
}
