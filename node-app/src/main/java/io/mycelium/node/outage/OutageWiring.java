package io.mycelium.node.outage;

import io.mycelium.api.KeyValueStore;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.plugin.SystemStore;
import java.time.InstantSource;

/** Wires the test writes to the journal of a member. */
public final class OutageWiring {
  private static final String STORE = "journal-probe";
  private static final String KEY = "probe";

  private OutageWiring() {}

  /** The fleet's record. */
  public static OutageRecord record(NodeContext context) {
    return new OutageRecord(SystemStore.of(context.system()).records());
  }

  /** A probe, which may run once the member has joined. */
  public static WriteProbe probe(NodeContext context) {
    return new WriteProbe(
        new WriteProbe.Ports(
            context.journal()::check,
            record(context),
            () -> writeEvent(context.store(STORE, "core:problems")),
            InstantSource.system(),
            System::nanoTime));
  }

  /** A conflict means that the event of another member was stored. */
  private static void writeEvent(KeyValueStore store) {
    var _ =
        store.put(KEY, new byte[1], store.get(KEY).map(KeyValueStore.Entry::version).orElse(0L));
  }
}
