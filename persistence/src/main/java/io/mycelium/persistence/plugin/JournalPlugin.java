package io.mycelium.persistence.plugin;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.actors.event.Envelope;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import io.mycelium.runtime.event.Openness;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;

/** The journal plug-in of Pekko Persistence, for any store. */
public final class JournalPlugin extends AsyncWriteJournal {
  private static final int PAGE = 500;

  private final Serialization serialization;
  private final JournalStore store;
  private final BlockingCalls reads;
  private final ReadAhead ahead;

  /** Instantiated by Pekko; configured by {@code mycelium.journal}. */
  public JournalPlugin() {
    JournalSettings settings = JournalSettings.of(context().system());
    this.serialization = SerializationExtension.get(context().system());
    this.store = SystemStore.of(context().system());
    this.reads = new BlockingCalls(settings, context().dispatcher());
    this.ahead = ReadAhead.of(context().system());
    ahead.serve(this::highest);
  }

  @Override
  public void postStop() {
    reads.close();
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(
      Iterable<AtomicWrite> messages) {
    List<NewEvent> events = new ArrayList<>();
    // Pekko passes the writes of one entity at a time.
    Openness change = Openness.UNCHANGED;
    List<Optional<Exception>> outcomes = new ArrayList<>();
    for (AtomicWrite message : messages) {
      try {
        events.addAll(
            CollectionConverters.asJava(message.payload()).stream().map(this::newEvent).toList());
        change = openness(message, change);
        outcomes.add(Optional.empty());
      } catch (RuntimeException rejected) {
        outcomes.add(Optional.of(rejected));
      }
    }
    if (events.isEmpty()) {
      return FutureConverters.asScala(CompletableFuture.completedFuture(outcomes));
    }
    SystemStore.WriteObserver observer = SystemStore.observer(context().system());
    long start = System.nanoTime();
    Openness last = change;
    var write =
        CompletableFuture.completedFuture(events)
            .thenComposeAsync(
                all -> store.events().append(all, last), SystemStore.fence(context().system()));
    var _ =
        write.whenComplete(
            (_, error) -> observer.written(System.nanoTime() - start, error == null));
    return FutureConverters.asScala(write).map(done -> outcomes, context().dispatcher());
  }

  private static Openness openness(AtomicWrite write, Openness before) {
    Openness last = before;
    for (PersistentRepr event : CollectionConverters.asJava(write.payload())) {
      if (event.payload() instanceof Tagged tagged) {
        Openness said = Openness.of(CollectionConverters.asJava(tagged.tags()));
        last = said == Openness.UNCHANGED ? last : said;
      }
    }
    return last;
  }

  private NewEvent newEvent(PersistentRepr event) {
    Object payload = event.payload() instanceof Tagged tagged ? tagged.payload() : event.payload();
    if (payload instanceof Envelope envelope) {
      return NewEvent.sealed(envelope, new AuditSerializer().manifest(envelope));
    }
    Serializer serializer = serialization.findSerializerFor(payload);
    return NewEvent.foreign(
        event.persistenceId(),
        event.sequenceNr(),
        serializer.identifier(),
        Serializers.manifestFor(serializer, payload),
        serialization.serialize(payload).get());
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    return FutureConverters.asScala(
        CompletableFuture.failedFuture(
            new UnsupportedOperationException(
                "events of %s are kept: this journal is an audit log".formatted(persistenceId))));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long max,
      Consumer<PersistentRepr> replay) {
    return reads.inSteps(
        "replay " + persistenceId,
        new BooleanSupplier() {
          private long from = fromSequenceNr;
          private long left = max;

          @Override
          public boolean getAsBoolean() {
            if (left <= 0 || from > toSequenceNr) {
              return false;
            }
            int limit = (int) Math.min(PAGE, left);
            List<StoredRow> page = store.reader().events(persistenceId, from, toSequenceNr, limit);
            page.forEach(row -> replay.accept(event(row)));
            if (page.isEmpty()) {
              replayStub(persistenceId, from, replay);
              return false;
            }
            left -= page.size();
            from = page.getLast().sequenceNr() + 1;
            return left > 0 && from <= toSequenceNr;
          }
        });
  }

  /** Without a stub, the entity would go on with a state that lacks its later events. */
  private void replayStub(String persistenceId, long from, Consumer<PersistentRepr> replay) {
    replay.accept(
        event(
            store
                .reader()
                .stub(persistenceId)
                .filter(_ -> from == 1)
                .orElseThrow(
                    () ->
                        new JournalUnavailableException(
                            "event %d of %s is not in the journal"
                                .formatted(from, persistenceId)))));
  }

  /** An archived entity recovers from its stub, which is an envelope. */
  private PersistentRepr event(Stub stub) {
    return event(
        new StoredRow(
            0,
            stub.persistenceId(),
            stub.sequenceNr(),
            AuditSerializer.ID,
            "envelope",
            new byte[0],
            new byte[0],
            stub.bytes()));
  }

  private PersistentRepr event(StoredRow row) {
    Object payload = serialization.deserialize(row.bytes(), row.serializer(), row.manifest()).get();
    String writerId =
        payload instanceof Envelope envelope
            ? Long.toString(envelope.writer())
            : PersistentRepr.Undefined();
    return PersistentRepr.apply(
        payload,
        row.sequenceNr(),
        row.persistenceId(),
        PersistentRepr.Undefined(),
        false,
        ActorRef.noSender(),
        writerId);
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    return FutureConverters.asScala(ahead.take(persistenceId, this::highest));
  }

  private CompletableFuture<Long> highest(String persistenceId) {
    return reads.submit("recover " + persistenceId, () -> store.events().highest(persistenceId));
  }
}
