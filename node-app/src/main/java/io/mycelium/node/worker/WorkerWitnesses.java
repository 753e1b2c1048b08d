package io.mycelium.node.worker;

import io.mycelium.actors.fleet.RoleReply;
import io.mycelium.actors.witness.WitnessLedger;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.node.link.Recipient;
import io.mycelium.node.release.WitnessFile;
import io.mycelium.node.wiring.NodeContext;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Follows the witnesses of the release log on a worker, which verifies each grant itself. */
final class WorkerWitnesses {
  private final NodeContext context;
  private final LinkCalls calls;
  private final WitnessFile file;
  private WitnessLedger ledger;
  private volatile WitnessSet named;

  WorkerWitnesses(NodeContext context, LinkCalls calls) {
    this.context = context;
    this.calls = calls;
    this.file = WitnessFile.open(context.folders().root());
    this.ledger = file.ledger();
    this.named = ledger.set();
    context.spores().witnessedBy(ledger.set());
  }

  /** Notes the witnesses that the gateway has named. */
  void named(WitnessSet set) {
    named = set;
  }

  /** Asks for the grants that the worker lacks, and saves the result. Blocks. */
  synchronized void follow() {
    ReleaseLog log = context.registry().verified();
    WitnessLedger next = ledger.obeying(log.appointment());
    if (!next.set().equals(named)
        && calls.call(Recipient.WITNESSES, "", next.set(), true)
            instanceof RoleReply.Witnesses news) {
      next =
          next.following(
              news.current(), news.grants(), log.firstKey().id(), WitnessSet.revokedIn(log));
    }
    if (!next.equals(ledger)) {
      ledger = next;
      context.spores().witnessedBy(next.set());
    }
    try {
      if (!next.equals(file.ledger())) {
        file.keep(next);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the witnesses can't be saved", e);
    }
  }
}
