package io.mycelium.simulation;

import io.mycelium.actors.event.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;

/** The plug-ins through which Pekko Persistence reaches the {@link SimulatedJournal}. */
public final class StorePlugins {
  private StorePlugins() {}

  /** The plug-in for events. */
  public static final class Events extends AsyncWriteJournal {
    private final SimulatedJournal journal = World.current().journal;

    @Override
    public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(
        Iterable<AtomicWrite> writes) {
      List<Envelope> events = new ArrayList<>();
      List<Optional<Exception>> accepted = new ArrayList<>();
      for (AtomicWrite write : writes) {
        for (PersistentRepr event : CollectionConverters.asJava(write.payload())) {
          events.add(
              (Envelope)
                  (event.payload() instanceof Tagged tagged ? tagged.payload() : event.payload()));
        }
        accepted.add(Optional.empty());
      }
      return FutureConverters.asScala(
          journal.call(
              () -> {
                journal.append(events);
                return accepted;
              }));
    }

    @Override
    public Future<Void> doAsyncReplayMessages(
        String id, long from, long to, long max, Consumer<PersistentRepr> replay) {
      return FutureConverters.asScala(
          journal
              .call(() -> journal.events(id, from, to))
              .thenAccept(
                  events -> events.stream().limit(max).map(Events::stored).forEach(replay)));
    }

    private static PersistentRepr stored(Envelope event) {
      return PersistentRepr.apply(
          event, event.sequenceNr(), event.persistenceId(), "", false, null, "");
    }

    @Override
    public Future<Long> doAsyncReadHighestSequenceNr(String id, long from) {
      return FutureConverters.asScala(journal.call(() -> journal.highest(id)));
    }

    @Override
    public Future<Void> doAsyncDeleteMessagesTo(String id, long to) {
      throw new UnsupportedOperationException("events are kept");
    }
  }

  /** The plug-in for snapshots, which keeps the last one of each entity. */
  public static final class Snapshots extends SnapshotStore {
    private final Map<String, SelectedSnapshot> last = World.current().journal.snapshots;

    @Override
    public Future<Optional<SelectedSnapshot>> doLoadAsync(
        String id, SnapshotSelectionCriteria any) {
      return Future.successful(Optional.ofNullable(last.get(id)));
    }

    @Override
    public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
      last.put(metadata.persistenceId(), SelectedSnapshot.create(metadata, snapshot));
      return done();
    }

    @Override
    public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
      return done();
    }

    @Override
    public Future<Void> doDeleteAsync(String id, SnapshotSelectionCriteria older) {
      return done();
    }

    private static Future<Void> done() {
      return FutureConverters.asScala(CompletableFuture.allOf());
    }
  }
}
