package io.mycelium.node.api.reuse;

import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.actors.keyvalue.StateFolderMark;
import io.mycelium.api.ComponentId;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.persistence.JournalReader;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The components that have a {@link StateFolderMark}. Thread-safe. */
final class FilledStateFolders {
  private static final String ENTITY = KeyValueActor.KEY.name() + "|" + StateFolderMark.STORE;

  private final JournalReader journal;
  private final Set<String> components = ConcurrentHashMap.newKeySet();
  private final AtomicLong sequenceNr = new AtomicLong();

  FilledStateFolders(JournalReader journal) {
    this.journal = journal;
  }

  /** Reads the marks since the last call; blocks. */
  void refresh() {
    var _ =
        EntityClient.reading(
            () -> {
              journal.forEach(
                  ENTITY,
                  sequenceNr.get() + 1,
                  row -> {
                    if (KeyValueActor.EVENTS.decode(row.envelope().payload())
                        instanceof KeyValueEvent.Put put) {
                      components.add(put.key());
                    }
                    sequenceNr.accumulateAndGet(row.sequenceNr(), Math::max);
                  });
              return components;
            });
  }

  /** Whether the component had its mark at the last {@link #refresh}. */
  boolean contains(ComponentId component) {
    return components.contains(component.value());
  }
}
