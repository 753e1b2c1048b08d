package io.mycelium.actors.role;

import io.mycelium.actors.witness.WitnessLedger;
import java.io.IOException;

/** Where a node keeps its ledger of witnesses over all its starts. */
public interface LedgerStore {
  /** The ledger that was kept last; never blocks. */
  WitnessLedger ledger();

  /** Keeps a ledger; when this returns, it outlives a power loss. Blocks. */
  void keep(WitnessLedger next) throws IOException;
}
