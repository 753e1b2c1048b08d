package io.mycelium.actors.release;

import io.mycelium.actors.event.Audited;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/**
 * A snapshot plug-in that stores nothing, and starts the entity from a {@link ReleaseLogReplay}.
 */
public final class ReleaseLogRecovery extends SnapshotStore {
  static final String PLUGIN = "pekko.persistence.mycelium-release-log";

  /** Below the time limits of a recovery. After it the entity restarts, and asks again. */
  private static final Duration LIMIT = Duration.ofSeconds(8);

  private static final Id ID = new Id();

  /** Names the replay of an actor system, before the entity starts. */
  public static void use(ClassicActorSystemProvider system, ReleaseLogReplay replay) {
    ID.get(system).replay = Optional.of(replay);
  }

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return FutureConverters.asScala(
        ID.get(context().system())
            .replay
            .map(replay -> replay.state(LIMIT).thenApply(ReleaseLogRecovery::selected))
            .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
  }

  private static Optional<SelectedSnapshot> selected(Audited<ReleaseLogState> state) {
    return state.sequenceNr() == 0
        ? Optional.empty()
        : Optional.of(
            SelectedSnapshot.create(
                new SnapshotMetadata(state.persistenceId(), state.sequenceNr(), 0), state));
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    return unsupported();
  }

  @Override
  public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
    return unsupported();
  }

  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    return unsupported();
  }

  private static Future<Void> unsupported() {
    return FutureConverters.asScala(
        CompletableFuture.failedFuture(
            new UnsupportedOperationException("the release log has no snapshots")));
  }

  private static final class Holder implements Extension {
    volatile Optional<ReleaseLogReplay> replay = Optional.empty();
  }

  private static final class Id extends AbstractExtensionId<Holder> {
    @Override
    public Holder createExtension(ExtendedActorSystem system) {
      return new Holder();
    }
  }
}
