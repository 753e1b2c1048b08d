package io.mycelium.node.release;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.release.ReleaseLogActor;
import io.mycelium.actors.release.ReleaseLogEvent;
import io.mycelium.actors.release.ReleaseLogRecovery;
import io.mycelium.actors.release.ReleaseLogReplay;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.pekko.persistence.typed.PersistenceId;

/** The events of the release log, which have every statement and the time at which it came. */
public record JournalStatements(JournalReader journal) {
  private static final String LOG =
      PersistenceId.of(ReleaseLogActor.KEY.name(), ReleaseLogActor.ID).id();

  /** Each event has a statement of up to 192 KiB. */
  private static final int PAGE = 32;

  /** Lets a member take missing statements from the journal, and its entity skip the replay. */
  public static void serve(NodeContext context) {
    JournalStatements events = new JournalStatements(context.journal());
    context
        .registry()
        .store()
        .fetchFrom(
            index ->
                events.from(index, PAGE).stream().map(is -> appended(is).statement()).toList());
    ReleaseLogRecovery.use(
        context.system(),
        new ReleaseLogReplay(
            context.registry()::witnessed,
            index -> events.from(index, PAGE),
            context.registry().store()));
  }

  /** The times of the statements on the page that has this index. Blocks. */
  public Map<Long, Instant> timesAround(long index) {
    return from(index - (index - 1) % PAGE, PAGE).stream()
        .collect(Collectors.toMap(Envelope::sequenceNr, event -> event.time().wall()));
  }

  private List<Envelope> from(long index, int max) {
    return journal.events(LOG, index, index + max - 1, max).stream()
        .map(StoredRow::envelope)
        .toList();
  }

  private static ReleaseLogEvent.Appended appended(Envelope event) {
    return switch (ReleaseLogActor.EVENTS.decode(event.payload())) {
      case ReleaseLogEvent.Appended appended -> appended;
    };
  }
}
