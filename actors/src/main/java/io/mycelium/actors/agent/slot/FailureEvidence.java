package io.mycelium.actors.agent.slot;

import io.mycelium.actors.agent.runner.TaskRunner;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.memory.SlotKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports which versions were involved when an attempt fails on this node. Each leased version is
 * reported as failing together with the one that ran the attempt. That one is reported together
 * with its leased version if there was exactly one, and otherwise alone, since the culprit is
 * unknown. The versions that a holder names are checked against those that the node has loaded.
 */
public final class FailureEvidence {
  private static final Logger LOG = LoggerFactory.getLogger(FailureEvidence.class);

  private final LongSupplier incarnation;
  private final SlotTable slots;
  private final Consumer<? super ObservationSigner.Seen> witness;

  /**
   * Creates the reporter of one node.
   *
   * @param incarnation the node's current incarnation
   */
  public FailureEvidence(
      LongSupplier incarnation, SlotTable slots, Consumer<? super ObservationSigner.Seen> witness) {
    this.incarnation = incarnation;
    this.slots = slots;
    this.witness = witness;
  }

  /** An attempt has failed in a slot. */
  public void failed(Wanted wanted, TaskRunner.FailedAttempt failed) {
    LeaseHolder holder = failed.holder();
    String detail = "task %s: %s".formatted(holder.task(), failed.reason());
    List<ObservationSigner.Beside> beside = new ArrayList<>();
    for (Lease lease : failed.beside()) {
      if (isOurs(lease, holder)) {
        beside.add(new ObservationSigner.Beside(lease.component(), lease.version()));
      } else {
        LOG.warn("no evidence on {}: it is not a lease of {} on this node", lease, holder);
      }
    }
    ObservationSigner.Beside ran =
        new ObservationSigner.Beside(wanted.component(), wanted.version());
    tell(ran, beside.size() == 1 ? beside.getFirst() : null, holder, detail);
    beside.forEach(each -> tell(each, ran, holder, detail));
  }

  private boolean isOurs(Lease lease, LeaseHolder holder) {
    SlotKey key = new SlotKey(lease.component(), lease.generation());
    return lease.holder().equals(holder)
        && lease.incarnation() == incarnation.getAsLong()
        && lease.version().equals(slots.versionOf(key));
  }

  private void tell(
      ObservationSigner.Beside of,
      ObservationSigner.@Nullable Beside beside,
      LeaseHolder holder,
      String detail) {
    witness.accept(
        new ObservationSigner.Seen(
            of.component(), of.version(), beside, false, holder.task(), holder.attempt(), detail));
  }
}
