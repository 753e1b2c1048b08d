package io.mycelium.audit.setting;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.fleet.routes.SettingsApi.SettingChangeFacts;
import io.mycelium.persistence.JournalReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the live settings from the journal, without their entity. Thread-safe; calls block. */
public final class SettingLog {
  private static final String ENTITY = KeyValueActor.KEY.name() + "|core:" + SettingChange.STORE;
  private static final EventCodec<KeyValueEvent> EVENTS = EventCodec.of(KeyValueEvent.class);
  private static final int MAX_HISTORY = 1_000;

  private final JournalReader journal;
  private final Map<SettingId, String> values = new HashMap<>();
  private Audited<?> last = Audited.empty(ENTITY, "");
  private long revision;

  /** All settings after this many changes. */
  public record Revision(long number, SortedMap<SettingId, String> values) {}

  /** A log that has read nothing yet. */
  public SettingLog(JournalReader journal) {
    this.journal = journal;
  }

  /** Reads the changes since the last call. */
  public synchronized Revision latest() {
    journal.forEach(
        ENTITY,
        last.sequenceNr() + 1,
        row -> {
          Envelope next = row.envelope();
          last.follow(next);
          if (EVENTS.decode(next.payload()) instanceof KeyValueEvent.Put put) {
            SettingChange.of(put).applyTo(values);
            revision = put.version();
          }
          last = Audited.at(next, "");
        });
    return new Revision(revision, new TreeMap<>(values));
  }

  /** The last changes of the keys that begin with a text, oldest first. */
  public List<SettingChangeFacts> history(String prefix) {
    Deque<SettingChangeFacts> recent = new ArrayDeque<>();
    journal.forEach(
        ENTITY,
        1,
        row -> {
          facts(row.envelope())
              .filter(change -> change.key().startsWith(prefix))
              .ifPresent(recent::addLast);
          if (recent.size() > MAX_HISTORY) {
            recent.removeFirst();
          }
        });
    return List.copyOf(recent);
  }

  /** The settings of some components from each time on, in milliseconds; the first has none. */
  public NavigableMap<Long, Map<SettingId, String>> timeline(Set<String> components) {
    NavigableMap<Long, Map<SettingId, String>> timeline =
        new TreeMap<>(Map.of(Long.MIN_VALUE, Map.of()));
    journal.forEach(
        ENTITY,
        1,
        row -> {
          if (EVENTS.decode(row.envelope().payload()) instanceof KeyValueEvent.Put put
              && components.contains(SettingChange.of(put).id().component())) {
            Map<SettingId, String> next = new HashMap<>(timeline.lastEntry().getValue());
            SettingChange.of(put).applyTo(next);
            timeline.put(Math.max(timeline.lastKey(), row.envelope().time().wallMs()), next);
          }
        });
    return timeline;
  }

  private static Optional<SettingChangeFacts> facts(Envelope envelope) {
    if (!(EVENTS.decode(envelope.payload()) instanceof KeyValueEvent.Put put)) {
      return Optional.empty();
    }
    SettingChange change = SettingChange.of(put);
    return Optional.of(
        new SettingChangeFacts(
            put.version(),
            envelope.time().wall(),
            envelope.cause().principal(),
            change.value() == null ? "unset" : "set",
            change.id().key(),
            change.id().on(),
            Objects.requireNonNullElse(change.value(), "")));
  }
}
