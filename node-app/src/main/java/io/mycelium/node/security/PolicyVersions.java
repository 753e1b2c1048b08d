package io.mycelium.node.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.persistence.JournalReader;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads the policy's versions from the events of its store, oldest first. No entity is needed. */
public record PolicyVersions(JournalReader journal)
    implements Supplier<List<PolicyVersions.Version>> {

  /** The name of the core's key-value store that holds the policy. */
  public static final String STORE = "policy";

  private static final int MAX_VERSIONS = 200;
  private static final EventCodec<KeyValueEvent> EVENTS = EventCodec.of(KeyValueEvent.class);

  /**
   * One change.
   *
   * @param rules empty if the policy was cleared
   */
  public record Version(long number, String rules, String principal, Instant time) {}

  @Override
  public List<Version> get() {
    Deque<Version> recent = new ArrayDeque<>();
    journal.forEach(
        KeyValueActor.KEY.name() + "|core:" + STORE,
        1,
        row -> {
          version(row.envelope()).ifPresent(recent::addLast);
          if (recent.size() > MAX_VERSIONS) {
            recent.removeFirst();
          }
        });
    return List.copyOf(recent);
  }

  private static Optional<Version> version(Envelope envelope) {
    String who = envelope.cause().principal();
    Instant time = envelope.time().wall();
    return switch (EVENTS.decode(envelope.payload())) {
      case KeyValueEvent.Put put ->
          Optional.of(new Version(put.version(), new String(put.value(), UTF_8), who, time));
      case KeyValueEvent.Deleted deleted ->
          Optional.of(new Version(deleted.version(), "", who, time));
      case KeyValueEvent.Forgotten _, KeyValueEvent.WriterSeen _, KeyValueEvent.StaleRefused _ ->
          Optional.empty();
    };
  }
}
