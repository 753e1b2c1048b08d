package io.mycelium.actors.release;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Envelope;
import io.mycelium.distribution.release.ReleaseLog;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/**
 * A snapshot plug-in that stores nothing. It starts {@link ReleaseLogActor} from the log that this
 * node has verified, if the journal's event at that index states the same tree head.
 */
public final class ReleaseLogRecovery extends SnapshotStore {
  static final String PLUGIN = "pekko.persistence.mycelium-release-log";

  private static final Logger LOG = LoggerFactory.getLogger(ReleaseLogRecovery.class);
  private static final Id ID = new Id();

  /**
   * The sources of a recovery on one node.
   *
   * @param verified the longest log that the node has verified and its witnesses have signed
   * @param event the entity's event with a sequence number; blocks
   */
  public record Sources(Supplier<ReleaseLog> verified, LongFunction<Optional<Envelope>> event) {
    Optional<Audited<ReleaseLogState>> state() {
      ReleaseLog log = verified.get();
      // INVARIANT: each event appends one statement, so its sequence number is that index.
      return (log.lastIndex() == 0 ? Optional.<Envelope>empty() : event.apply(log.lastIndex()))
          .filter(
              last ->
                  last.sequenceNr() == log.lastIndex()
                      && ReleaseLogActor.EVENTS.decode(last.payload())
                          instanceof ReleaseLogEvent.Appended appended
                      && appended.treeRoot().equals(log.head().root()))
          .map(last -> Audited.at(last, new ReleaseLogState(log)));
    }
  }

  /** Names the sources of an actor system, before the entity starts. */
  public static void use(ClassicActorSystemProvider system, Sources sources) {
    ID.get(system).sources = Optional.of(sources);
  }

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    Optional<Sources> sources = ID.get(context().system()).sources;
    return FutureConverters.asScala(
        CompletableFuture.supplyAsync(
            () -> sources.flatMap(Sources::state).map(ReleaseLogRecovery::selected),
            Thread::startVirtualThread));
  }

  private static SelectedSnapshot selected(Audited<ReleaseLogState> state) {
    LOG.info("the release log continues from statement {}, as verified here", state.sequenceNr());
    return SelectedSnapshot.create(
        new SnapshotMetadata(state.persistenceId(), state.sequenceNr(), 0), state);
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
    volatile Optional<Sources> sources = Optional.empty();
  }

  private static final class Id extends AbstractExtensionId<Holder> {
    @Override
    public Holder createExtension(ExtendedActorSystem system) {
      return new Holder();
    }
  }
}
