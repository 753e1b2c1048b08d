package io.mycelium.vm;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskId;
import io.mycelium.ram.contract.DistributedRam;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** What the parts of one slot share. */
record Facilities(
    ComponentContext context,
    MachineStore store,
    Requests requests,
    MachineFolders folders,
    QemuIntegration qemu,
    DistributedRam ram,
    Set<TaskId> movedToNewerSlot) {

  static Facilities open(ComponentContext context) throws IOException {
    MachineStore store = new MachineStore(context.keyValue());
    Path memory = Path.of(context.configuration().text("memory-folder", "/dev/shm"));
    Files.writeString(generationFile(context), Long.toString(context.generation()));
    return new Facilities(
        context,
        store,
        new Requests(store, context.tasks()),
        new MachineFolders(memory, context.node(), InstantSource.system()),
        new QemuIntegration(context),
        context.services().require(DistributedRam.class),
        ConcurrentHashMap.newKeySet());
  }

  private static Path generationFile(ComponentContext context) {
    return context.data().path().resolve("generation");
  }

  /** An id for a guest or a replica. */
  static String newId() {
    return UUID.randomUUID().toString().replace("-", "").substring(0, 12);
  }

  /**
   * Restarts an attempt on this node once another slot has been loaded beside this one. Otherwise
   * the attempt would keep this slot until its drain deadline, and then be lost.
   */
  void followUpdate(TaskContext task) throws IOException {
    String newest = Files.readString(generationFile(context));
    if (!newest.isEmpty()
        && Long.parseLong(newest) > context.generation()
        && movedToNewerSlot.add(task.task())) {
      var _ = context.tasks().move(task.task(), task.attempt(), context.node());
    }
  }

  /** A node that is not a member any more has lost its lease, so its programs have ended. */
  boolean isMember(NodeId node) {
    return context.members().all().stream().anyMatch(member -> member.node().equals(node));
  }

  /** The receiving side of the owner's memory, in the folder of a replica. */
  DistributedRam.Replica region(MachineRecord machine, String id) {
    String file = folders.of(id).resolve(MachineFolders.RAM).toString();
    return new DistributedRam.Replica(
        machine.region(), file, machine.spec().memoryBytes(), machine.owner().fence());
  }
}
