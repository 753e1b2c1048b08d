package io.mycelium.actors.agent.slot;

import io.mycelium.actors.agent.fetch.Wanted;
import io.mycelium.actors.agent.runner.TaskRunner;
import io.mycelium.actors.instance.Lease;
import io.mycelium.actors.instance.LeaseHolder;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.runtime.memory.SlotKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node bears witness to when an attempt fails on it: the version that ran it, and those that
 * it had leased beside. Each leased version failed beside the one that ran; that one failed beside
 * what it had leased if that was one, else by itself, for nobody knows which of several it was.
 * What a holder says of versions is held to what the node has loaded.
 */
public final class FailureEvidence {
  private static final Logger LOG = LoggerFactory.getLogger(FailureEvidence.class);

  private final LongSupplier incarnation;
  private final SlotTable slots;
  private final Consumer<? super ObservationSigner.Seen> witness;

  /**
   * The testimony of one node.
   *
   * @param incarnation the present start of the node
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
