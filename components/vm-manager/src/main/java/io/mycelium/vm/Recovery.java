package io.mycelium.vm;

import io.mycelium.api.NodeId;
import java.util.List;

/**
 * What an attempt does about a machine that was started before, but that its slot does not host.
 */
sealed interface Recovery {
  /** The guest runs on this node under an older slot, which will leave it to this one. */
  record AwaitAdoption() implements Recovery {}

  /** The guest may still run on another node, or its disk is there: the task must go there. */
  record Follow(NodeId node) implements Recovery {}

  /** The guest is gone, and this node has a replica. */
  record Resume(String replica) implements Recovery {}

  /** The guest is gone, and other nodes have replicas. */
  record SeekReplica(List<NodeId> nodes) implements Recovery {}

  /** The guest and all its replicas are gone. */
  record Reboot() implements Recovery {}

  /**
   * Decides. INVARIANT: nothing resumes or boots while the owner may run.
   *
   * @param members the nodes that may hold a lease
   * @param runsHere whether the owner's process exists on this node
   */
  static Recovery of(MachineRecord machine, NodeId self, List<NodeId> members, boolean runsHere) {
    NodeId host = machine.owner().node();
    if (runsHere) {
      return new AwaitAdoption();
    }
    boolean mayRun = !machine.owner().ended() && members.contains(host);
    if (!host.equals(self) && (mayRun || machine.spec().isBoundToItsNode())) {
      return new Follow(host);
    }
    // The memory that a migration has left is older than the disk.
    if (machine.spec().hasWritableDisk()) {
      return new Reboot();
    }
    List<NodeId> ready = machine.readyNodes().stream().filter(members::contains).toList();
    if (ready.contains(self) || (ready.isEmpty() && machine.replicaOn(self).isPresent())) {
      return new Resume(machine.replicaOn(self).orElseThrow().id());
    }
    return ready.isEmpty() ? new Reboot() : new SeekReplica(ready);
  }
}
