package io.mycelium.persistence.plugin;

import io.mycelium.actors.event.StoredSnapshot;
import io.mycelium.persistence.BaseSnapshots;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.SnapshotStore.Snapshot;
import java.util.Optional;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import scala.util.Try;

/** The snapshot plug-in of Pekko Persistence, for any store. */
public final class SnapshotPlugin extends SnapshotStore {
  private final Serialization serialization;
  private final JournalStore store;
  private final BlockingCalls calls;

  /** Made by Pekko; configured by {@code mycelium.journal}. */
  public SnapshotPlugin() {
    this.serialization = SerializationExtension.get(context().system());
    this.store = SystemStore.of(context().system());
    this.calls = new BlockingCalls(JournalSettings.of(context().system()), context().dispatcher());
  }

  @Override
  public void postStop() {
    calls.close();
  }

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return FutureConverters.asScala(
        calls.submit(
            "load the snapshot of " + persistenceId, () -> newest(persistenceId, criteria)));
  }

  /** The entity's own snapshot, or its base if that is newer or the only usable one. */
  private Optional<SelectedSnapshot> newest(String id, SnapshotSelectionCriteria criteria) {
    Optional<Snapshot> own = store.snapshots().latest(id, criteria);
    Try<Optional<SelectedSnapshot>> read =
        Try.apply(() -> own.map(this::selected).filter(SnapshotPlugin::isCurrent));
    long usable =
        read.isFailure() ? 0 : read.get().map(is -> is.metadata().sequenceNr()).orElse(0L);
    return base(id, usable).or(read::get);
  }

  private Optional<SelectedSnapshot> base(String id, long after) {
    return store
        .snapshots()
        .latest(
            BaseSnapshots.idOf(id),
            SnapshotSelectionCriteria.create(Long.MAX_VALUE, Long.MAX_VALUE, after + 1, 0))
        .map(this::selected)
        .map(
            base ->
                SelectedSnapshot.create(
                    SnapshotMetadata.apply(
                        id, base.metadata().sequenceNr(), base.metadata().timestamp()),
                    base.snapshot()));
  }

  private static boolean isCurrent(SelectedSnapshot selected) {
    return !(selected.snapshot() instanceof StoredSnapshot stored && stored.isOutdated());
  }

  private SelectedSnapshot selected(Snapshot row) {
    return SelectedSnapshot.create(
        row.metadata(),
        serialization.deserialize(row.bytes(), row.serializer(), row.manifest()).get());
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    Serializer serializer = serialization.findSerializerFor(snapshot);
    Snapshot row =
        new Snapshot(
            metadata,
            serializer.identifier(),
            Serializers.manifestFor(serializer, snapshot),
            serialization.serialize(snapshot).get());
    return calls.run(
        "save a snapshot of " + metadata.persistenceId(), () -> store.snapshots().save(row));
  }

  @Override
  public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
    return doDeleteAsync(
        metadata.persistenceId(),
        SnapshotSelectionCriteria.create(
            metadata.sequenceNr(), Long.MAX_VALUE, metadata.sequenceNr(), 0));
  }

  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    return calls.run(
        "delete snapshots of " + persistenceId,
        () -> store.snapshots().delete(persistenceId, criteria));
  }
}
