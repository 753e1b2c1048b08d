package io.mycelium.node.context;

import io.mycelium.actors.componentaudit.ComponentAuditActor;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.event.Envelope;
import io.mycelium.api.Audit;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.StoredRow;
import io.mycelium.runtime.port.PortNames;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.pekko.persistence.typed.PersistenceId;

/**
 * The audit events of a component: written through its entity, and read from the journal's feed.
 *
 * @param readsAll whether the manifest has the permission to read other components' events
 * @param tasks the page of past tasks at a cursor
 */
public record FleetAuditPort(
    Entities entities,
    JournalReader journal,
    ComponentId component,
    NodeId node,
    boolean readsAll,
    Function<String, Audit.TaskPage> tasks)
    implements Audit {
  private static final String PREFIX =
      ComponentAuditActor.KEY.name() + PersistenceId.DefaultSeparator();
  private static final int MAX_PAGE_EVENTS = 128;

  /** With the other fields of the entries, a page fits into a frame of the process tier. */
  private static final int MAX_PAGE_BYTES = 64 * 1024;

  @Override
  public long append(String type, int version, byte[] event) {
    PortNames.checkEvent(type, version, event);
    var recorded = new ComponentAuditActor.Recorded(type, version, event.clone());
    ComponentAuditActor.Appended reply =
        EntityCalls.ask(
            entities,
            ComponentAuditActor.KEY,
            component + "/" + node,
            replyTo -> new ComponentAuditActor.Command.Append(recorded, replyTo));
    return reply.number();
  }

  @Override
  public List<Entry> read(long after) {
    return page(after, PREFIX + component + "/");
  }

  @Override
  public List<Entry> readAll(long after) {
    PortNames.checkReadsAll(readsAll);
    return page(after, PREFIX);
  }

  @Override
  public TaskPage readTasks(String cursor) {
    PortNames.checkReadsAll(readsAll);
    try {
      return tasks.apply(cursor);
    } catch (UnavailableException | JournalUnavailableException e) {
      throw EntityCalls.unanswered(String.valueOf(e.getMessage()));
    }
  }

  private List<Entry> page(long after, String prefix) {
    List<StoredRow> rows;
    try {
      rows = journal.eventsAfter(Math.max(0, after), prefix, MAX_PAGE_EVENTS);
      // A cursor that a reader saves must not point behind what a power loss leaves.
      journal.awaitDurable();
    } catch (JournalUnavailableException e) {
      throw EntityCalls.unanswered("the event log can't be reached: " + e.getMessage());
    }
    List<Entry> page = new ArrayList<>();
    int bytes = 0;
    for (StoredRow row : rows) {
      Entry entry = entry(row);
      bytes += entry.event().length;
      if (bytes > MAX_PAGE_BYTES) {
        break;
      }
      page.add(entry);
    }
    return List.copyOf(page);
  }

  private static Entry entry(StoredRow row) {
    Envelope envelope = row.envelope();
    String[] id = row.persistenceId().substring(PREFIX.length()).split("/", 2);
    ComponentAuditActor.Recorded event = ComponentAuditActor.EVENTS.decode(envelope.payload());
    return new Entry(
        row.ordering(),
        new ComponentId(id[0]),
        new NodeId(id[1]),
        row.sequenceNr(),
        envelope.time().wall(),
        event.type(),
        event.version(),
        event.data());
  }
}
