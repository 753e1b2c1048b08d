package io.mycelium.vm;

import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What the fleet knows of a machine that has been started.
 *
 * @param text its specification
 * @param crashes how many times in a row QEMU has ended unasked without a steady run in between
 */
record MachineRecord(
    TaskId task, String text, Hardware hardware, Owner owner, List<Replica> replicas, int crashes) {
  /** A QEMU that crashes this often in a row would do so again, so the task fails. */
  static final int MAX_CRASHES = 3;

  MachineRecord(TaskId task, String text, Hardware hardware, Owner owner, List<Replica> replicas) {
    this(task, text, hardware, owner, replicas, 0);
  }

  /**
   * What must be the same on every node that resumes the machine.
   *
   * @param boot the fence of the owner that has booted it
   * @param vendor of the processor, which a guest sees under KVM; otherwise empty
   */
  record Hardware(String machineType, String accelerator, String images, long boot, String vendor) {
    Hardware(String machineType, String accelerator, String images) {
      this(machineType, accelerator, images, 0, "");
    }

    Hardware bootedAs(String type, long fence) {
      return new Hardware(type, accelerator, images, fence, vendor);
    }

    /** Refuses a node on which a guest that has booted with this hardware can't go on. */
    void requireAlike(Hardware here) {
      if (!here.images().equals(images)) {
        throw new MachineException(
            "its kernel or disks differ from those that the machine booted with; copy the same files to every node");
      }
      if (!vendor.isEmpty() && !here.vendor().equals(vendor)) {
        throw new MachineException(
            "its processor is of %s, and under KVM the guest has booted on %s; keep the machine on nodes of one vendor"
                .formatted(here.vendor(), vendor));
      }
    }
  }

  /**
   * The only guest that may run.
   *
   * @param id the name of its folder
   * @param fence grows with each owner
   * @param end empty while its process may exist; then {@link #LOST}, {@link #OFF} or a failure
   */
  record Owner(NodeId node, String id, long fence, String end) {
    /** The machine can go on elsewhere. */
    static final String LOST = "lost";

    /** The guest has powered off. */
    static final String OFF = "off";

    boolean ended() {
      return !end.isEmpty();
    }

    /** Whether the task is to end too. */
    boolean isFinal() {
      return ended() && !end.equals(LOST);
    }
  }

  /** How far a replica is. The last three are the phases of a migration to it. */
  enum Phase {
    /** Its task is submitted, or its first copy is under way. */
    COPYING,
    /** It has committed an epoch. */
    READY,
    /** The owner asks it to start a QEMU that waits for the machine. */
    PREPARING,
    /** That QEMU runs. */
    PREPARED,
    /** The owner holds its guest after the last epoch; the replica may claim the record. */
    OFFERED
  }

  /**
   * A copy of the memory.
   *
   * @param id the name of its task and folder, and the id of the guest that it may become
   * @param node empty until its task runs
   */
  record Replica(String id, Optional<NodeId> node, Phase phase) {
    Replica in(Phase next) {
      return new Replica(id, node, next);
    }

    boolean isOn(NodeId other) {
      return node.equals(Optional.of(other));
    }
  }

  MachineSpec spec() {
    return MachineSpec.parse(text);
  }

  /** The name of the owner's memory in {@code distributed-ram}. */
  String region() {
    return "vm-manager/" + owner.id();
  }

  boolean isOwnedBy(String id) {
    return owner.id().equals(id);
  }

  Optional<Replica> replica(String id) {
    return replicas.stream().filter(each -> each.id().equals(id)).findFirst();
  }

  boolean has(String id, Phase phase) {
    return replica(id).filter(each -> each.phase() == phase).isPresent();
  }

  Optional<Replica> replicaOn(NodeId node) {
    return replicas.stream().filter(each -> each.isOn(node)).findFirst();
  }

  /** The nodes that may hold an epoch. */
  List<NodeId> readyNodes() {
    return replicas.stream()
        .filter(each -> each.phase() != Phase.COPYING)
        .flatMap(each -> each.node().stream())
        .toList();
  }

  /** The other ones, in a rotation that begins after this node, so that each gets its turn. */
  List<NodeId> readyNodesAfter(NodeId node) {
    List<NodeId> ready = readyNodes();
    int own = ready.indexOf(node);
    return Stream.concat(ready.stream().skip(own + 1L), ready.stream().limit(Math.max(own, 0)))
        .toList();
  }

  MachineRecord with(Hardware changed) {
    return new MachineRecord(task, text, changed, owner, replicas, crashes);
  }

  /** The next owner starts without replicas. */
  MachineRecord ownedBy(NodeId node, String id) {
    return new MachineRecord(
        task, text, hardware, new Owner(node, id, owner.fence() + 1, ""), List.of(), crashes);
  }

  MachineRecord ownerLost() {
    return owner.ended() ? this : ownerEnded(Owner.LOST);
  }

  MachineRecord ownerEnded(String end) {
    Owner ended = new Owner(owner.node(), owner.id(), owner.fence(), end);
    return new MachineRecord(
        task, text, hardware, ended, ended.isFinal() ? List.of() : replicas, crashes);
  }

  /** QEMU has ended unasked. The machine goes on, unless that keeps happening. */
  MachineRecord crashed(String failure) {
    MachineRecord counted = withCrashes(crashes + 1);
    return counted.crashes < MAX_CRASHES
        ? counted.ownerLost()
        : counted.ownerEnded(
            "QEMU has crashed %d times in a row; the last time: %s"
                .formatted(MAX_CRASHES, failure));
  }

  MachineRecord withCrashes(int count) {
    return new MachineRecord(task, text, hardware, owner, replicas, count);
  }

  MachineRecord adding(String id) {
    Replica added = new Replica(id, Optional.empty(), Phase.COPYING);
    return withReplicas(Stream.concat(without(id).replicas().stream(), Stream.of(added)));
  }

  MachineRecord without(String id) {
    return withReplicas(replicas.stream().filter(each -> !each.id().equals(id)));
  }

  /** Without the replica that is the target of a migration. */
  MachineRecord withoutMigration() {
    return withReplicas(
        replicas.stream()
            .filter(each -> each.phase() == Phase.COPYING || each.phase() == Phase.READY));
  }

  MachineRecord changing(String id, UnaryOperator<Replica> change) {
    return withReplicas(
        replicas.stream().map(each -> each.id().equals(id) ? change.apply(each) : each));
  }

  /** Moves a replica on, unless it has left the first phase meanwhile. */
  MachineRecord advancing(String id, Phase from, Phase to) {
    return changing(id, each -> each.phase() == from ? each.in(to) : each);
  }

  private MachineRecord withReplicas(Stream<Replica> changed) {
    return new MachineRecord(task, text, hardware, owner, changed.toList(), crashes);
  }

  /** The stored form. Versions run side by side, so it may only gain fields. */
  byte[] bytes() {
    return Json.bytes(
        Map.ofEntries(
            Map.entry("task", task.value()),
            Map.entry("spec", text),
            Map.entry("machineType", hardware.machineType()),
            Map.entry("accelerator", hardware.accelerator()),
            Map.entry("images", hardware.images()),
            Map.entry("boot", hardware.boot()),
            Map.entry("vendor", hardware.vendor()),
            Map.entry("node", owner.node().value()),
            Map.entry("id", owner.id()),
            Map.entry("fence", owner.fence()),
            Map.entry("end", owner.end()),
            Map.entry("crashes", crashes),
            Map.entry("replicas", replicas.stream().map(MachineRecord::stored).toList())));
  }

  private static Map<String, Object> stored(Replica replica) {
    String node = replica.node().map(NodeId::value).orElse("");
    return Map.of("id", replica.id(), "node", node, "phase", replica.phase());
  }

  static MachineRecord of(byte[] bytes) {
    Map<?, ?> fields = Json.object(bytes);
    return new MachineRecord(
        new TaskId(text(fields, "task")),
        text(fields, "spec"),
        new Hardware(
            text(fields, "machineType"),
            text(fields, "accelerator"),
            text(fields, "images"),
            fields.get("boot") instanceof Long boot ? boot : 0,
            fields.get("vendor") instanceof String vendor ? vendor : ""),
        new Owner(
            new NodeId(text(fields, "node")),
            text(fields, "id"),
            Long.parseLong(text(fields, "fence")),
            text(fields, "end")),
        fields.get("replicas") instanceof List<?> list
            ? list.stream().map(each -> replicaOf((Map<?, ?>) each)).toList()
            : List.of(),
        fields.get("crashes") instanceof Long count ? count.intValue() : 0);
  }

  private static Replica replicaOf(Map<?, ?> fields) {
    return new Replica(
        text(fields, "id"),
        Optional.of(text(fields, "node")).filter(node -> !node.isEmpty()).map(NodeId::new),
        Phase.valueOf(text(fields, "phase")));
  }

  /** A field of a JSON object as text; empty if it is missing. */
  static String text(Map<?, ?> fields, String key) {
    return Objects.toString(fields.get(key), "");
  }
}
