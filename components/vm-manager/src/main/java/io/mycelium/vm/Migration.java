package io.mycelium.vm;

import io.mycelium.api.NodeId;
import io.mycelium.support.Deadline;
import io.mycelium.vm.MachineRecord.Phase;
import io.mycelium.vm.MachineRecord.Replica;
import io.mycelium.vm.Requests.Request;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The source's side of one planned migration. If it fails, the guest goes on where it is. */
final class Migration {
  private static final Duration POLL = Duration.ofMillis(50);

  /** How long the guest stays paused for a target that does not claim it. */
  private static final Duration CLAIM_LIMIT = Duration.ofSeconds(5);

  private final Facilities facilities;
  private final Guest.Identity source;
  private final ReplicaSet replicas;
  private final Checkpointer checkpointer;
  private final Request request;
  private final Deadline begun = Deadline.now();

  Migration(
      Facilities facilities,
      Guest.Identity source,
      ReplicaSet replicas,
      Checkpointer checkpointer,
      Request request) {
    this.facilities = facilities;
    this.source = source;
    this.replicas = replicas;
    this.checkpointer = checkpointer;
    this.request = request;
  }

  /** Returns when the target owns the machine; the source's guest is then held for good. */
  Map<String, Object> run(MachineRecord machine, NodeId target) throws InterruptedException {
    String id =
        machine
            .replicaOn(target)
            .map(Replica::id)
            .orElseGet(() -> replicas.add(machine, task -> task.on(target)));
    Deadline held;
    try {
      await(id, it -> it.node().isPresent());
      Deadline copying = Deadline.now();
      var _ =
          store()
              .update(
                  source.name(),
                  source.id(),
                  it -> it.changing(id, replica -> replica.in(Phase.PREPARING)));
      await(id, it -> it.phase() == Phase.PREPARED);
      held = lastEpoch(id, target);
      offer(id);
      if (withdraw(id).filter(it -> it.isOwnedBy(id)).isPresent()) {
        return Map.of(
            "node", target.value(),
            "pause-ms", held.elapsed().toMillis(),
            "transfer-ms", copying.elapsed().toMillis(),
            "total-ms", begun.elapsed().toMillis());
      }
      throw new MachineException(
          "the target did not resume the guest within %d s; its node's log has the reason"
              .formatted(CLAIM_LIMIT.toSeconds()));
    } catch (RuntimeException e) {
      Optional<MachineRecord> settled = withdraw(id);
      if (settled.filter(it -> it.isOwnedBy(id)).isPresent()) {
        return Map.of("node", target.value());
      }
      if (settled.filter(it -> it.isOwnedBy(source.id())).isPresent()) {
        checkpointer.replicateTo(
            settled.get().replicas().stream().flatMap(it -> it.node().stream()).toList());
        checkpointer.endHandover();
        replicas.cancelUnlessRunning(new Replica(id, Optional.empty(), Phase.COPYING));
      }
      throw new MachineException("the machine stays where it is: " + MachineException.textOf(e));
    }
  }

  private Deadline lastEpoch(String id, NodeId target) throws InterruptedException {
    while (true) {
      var _ = replica(id);
      Optional<Deadline> held = checkpointer.tryHandover(target);
      if (held.isPresent()) {
        return held.get();
      }
      Deadline.pause(Duration.ofMillis(2));
    }
  }

  private void offer(String id) throws InterruptedException {
    var _ =
        store()
            .update(
                source.name(), source.id(), it -> it.advancing(id, Phase.PREPARED, Phase.OFFERED));
    for (Deadline limit = Deadline.after(CLAIM_LIMIT); !limit.isOver(); ) {
      long seen = store().changes();
      if (store().cached(source.name()).filter(it -> it.has(id, Phase.OFFERED)).isEmpty()) {
        return;
      }
      store().awaitChange(seen, POLL);
    }
  }

  /** After this write the target can't claim the machine any more, unless it has done so. */
  private Optional<MachineRecord> withdraw(String id) throws InterruptedException {
    Optional<MachineRecord> claimed = store().cached(source.name()).filter(it -> it.isOwnedBy(id));
    return claimed.isPresent()
        ? claimed
        : store().settle(source.name(), source.id(), it -> it.without(id));
  }

  private void await(String id, Predicate<Replica> condition) throws InterruptedException {
    for (long seen = store().changes(); !condition.test(replica(id)); seen = store().changes()) {
      store().awaitChange(seen, POLL);
    }
  }

  /** The target's replica; throws if the migration can't go on. */
  private Replica replica(String id) {
    if (!facilities.requests().pending(source.name()).equals(Optional.of(request))) {
      throw new MachineException("the migration was cancelled");
    }
    if (begun.elapsed().compareTo(request.limit()) > 0) {
      throw new MachineException(
          "the migration did not finish within %d s; check the target with 'mycelium describe node', or raise --timeout. %s"
              .formatted(request.limit().toSeconds(), replicas.problem())
              .strip());
    }
    MachineRecord machine =
        store()
            .cached(source.name())
            .filter(it -> it.isOwnedBy(source.id()))
            .orElseThrow(() -> new MachineException("it has another owner"));
    replicas.check(machine);
    return machine.replica(id).orElseThrow(() -> new MachineException(replicas.problem()));
  }

  private MachineStore store() {
    return facilities.store();
  }
}
