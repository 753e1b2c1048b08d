package io.mycelium.actors.role;

import io.mycelium.actors.witness.WitnessLedger;
import java.io.IOException;

/** Stores a node's ledger of witnesses across restarts. */
public interface LedgerStore {
  /** The ledger that was stored last; never blocks. */
  WitnessLedger ledger();

  /** Stores a ledger, which survives a power loss once this returns. Blocks. */
  void keep(WitnessLedger next) throws IOException;
}
