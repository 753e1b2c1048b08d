package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Payload;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import io.mycelium.runtime.event.Openness;
import java.util.List;

/** All that a store holds, but its snapshots. */
record JournalContent(List<StoredRow> feed, List<String> ids, List<String> open, List<Stub> stubs) {
  static JournalContent of(Program fleet) {
    try (FleetStore store = FleetStore.open(fleet.data())) {
      JournalReader reader = store.reader();
      int all = JournalReader.MAX_LIMIT;
      return new JournalContent(
          reader.eventsAfter(0, all),
          reader.persistenceIds("", "", all),
          reader.openIds("", "", all),
          reader.stubs("", "", all));
    }
  }

  /** Adds an open entity, and after it one that is archived; returns the index of the latter. */
  static long addEntities(Program fleet) {
    try (FleetStore store = FleetStore.open(fleet.data())) {
      store.events().append(firstEvent("Test|open"), Openness.OPENED).join();
      store.events().append(firstEvent("Test|archived"), Openness.CLOSED).join();
      long index = store.reader().events("Test|archived", 1, 1, 1).getFirst().ordering();
      assertThat(store.events().archive(new Stub("Test|archived", 1, new byte[] {1}))).isTrue();
      return index;
    }
  }

  private static List<NewEvent> firstEvent(String id) {
    Envelope envelope =
        Audited.empty(id, "")
            .seal(
                new Payload("test.noted", 1, new byte[0]),
                new HybridTime(1, 0),
                1,
                Cause.of("test", "note"));
    return List.of(NewEvent.sealed(envelope, new AuditSerializer().manifest(envelope)));
  }
}
