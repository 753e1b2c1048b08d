package io.mycelium.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.mycelium.actors.event.Envelope;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.plugin.JournalStores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads a fleet's event log directly from the journal, so that reading wakes no entity. */
public final class EventLog implements AutoCloseable {
  private static final CBORMapper CBOR = new CBORMapper();
  private static final int PAGE = 1_000;

  private final JournalReader journal;

  private EventLog(JournalReader journal) {
    this.journal = journal;
  }

  static EventLog open(Path connectionFile) {
    return new EventLog(JournalStores.reader(connectionFile));
  }

  /** The events of all entities whose id has this prefix, in log order. */
  public List<LoggedEvent> events(String idPrefix) {
    List<LoggedEvent> events = new ArrayList<>();
    long after = 0;
    List<StoredRow> page;
    do {
      page = journal.eventsAfter(after, idPrefix, PAGE);
      for (StoredRow row : page) {
        after = row.ordering();
        if (row.isSealed()) {
          events.add(event(row));
        }
      }
    } while (page.size() == PAGE);
    return events;
  }

  private static LoggedEvent event(StoredRow row) {
    Envelope envelope = row.envelope();
    try {
      JsonNode fields = CBOR.readTree(envelope.payload().bytes());
      return new LoggedEvent(
          row.ordering(), row.persistenceId(), row.sequenceNr(), envelope.payload().type(), fields);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The events of one type, such as {@code fleet.node-lost}, in log order. */
  public List<LoggedEvent> ofType(String type) {
    return events("").stream().filter(event -> event.type().equals(type)).toList();
  }

  /** Waits for an event of this type that meets the condition, and returns the first one. */
  public LoggedEvent await(String type, Predicate<LoggedEvent> wanted) {
    return Waiting.awaitPresent(
        "a matching event " + type,
        Waiting.LIMIT,
        () -> ofType(type).stream().filter(wanted).findFirst());
  }

  private List<LoggedEvent> ofEntity(String id) {
    return events(id).stream().filter(event -> event.entity().equals(id)).toList();
  }

  /** The events of one task. */
  public List<LoggedEvent> ofTask(String task) {
    return ofEntity("Task|" + task);
  }

  /** The events of one instance. */
  public List<LoggedEvent> ofInstance(FleetNode node, String component) {
    return ofEntity("Component|" + node.id() + "/" + component);
  }

  /** The events of one instance on a host. */
  public List<LoggedEvent> ofInstance(HostNode node, String component) {
    return ofEntity("Component|" + node.id() + "/" + component);
  }

  /** The download evidence that a node's instance recorded when it cached this version. */
  public JsonNode evidence(FleetNode node, String component, String version) {
    return evidence(ofInstance(node, component), version);
  }

  /** The download evidence that the instance on a host recorded when it cached this version. */
  public JsonNode evidence(HostNode node, String component, String version) {
    return evidence(ofInstance(node, component), version);
  }

  private static JsonNode evidence(List<LoggedEvent> ofInstance, String version) {
    return ofInstance.stream()
        .filter(event -> event.type().equals("component.bundle-cached"))
        .filter(event -> event.text("version").equals(version))
        .findFirst()
        .orElseThrow()
        .fields()
        .path("evidence");
  }

  /** Waits for an event of one task. */
  public LoggedEvent awaitOfTask(
      String task, String what, Duration limit, Predicate<LoggedEvent> wanted) {
    return Waiting.awaitPresent(
        what + " of task " + task,
        limit,
        () -> ofTask(task).stream().filter(wanted).findFirst().or(Optional::empty));
  }

  /** The defects in the hash chains of all entities; empty if there are none. */
  public List<String> brokenChains() {
    return Chains.broken(journal);
  }

  @Override
  public void close() {
    journal.close();
  }
}
