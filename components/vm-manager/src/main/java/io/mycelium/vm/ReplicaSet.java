package io.mycelium.vm;

import io.mycelium.api.NodeId;
import io.mycelium.api.Tasks;
import io.mycelium.api.json.Json;
import io.mycelium.ram.contract.DistributedRam.Link;
import io.mycelium.ram.contract.DistributedRam.LinkState;
import io.mycelium.support.Deadline;
import io.mycelium.vm.MachineRecord.Phase;
import io.mycelium.vm.MachineRecord.Replica;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The owner's side of a machine's replicas: submits their tasks, and replaces those that fail. */
final class ReplicaSet {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** How long a node on which a replica failed is left out. */
  private static final Duration AVOIDANCE = Duration.ofMinutes(1);

  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(30);

  private final Facilities facilities;
  private final MachineSpec spec;
  private final String owner;
  private final Checkpointer checkpointer;
  private final Map<NodeId, Deadline> avoided = new HashMap<>();
  private final Map<String, Deadline> connecting = new HashMap<>();
  private Deadline nextCheck = Deadline.now();
  private Deadline nextSubmission = Deadline.now();
  private volatile String failure = "";
  private volatile String waiting = "";

  ReplicaSet(Facilities facilities, MachineRecord machine, Checkpointer checkpointer) {
    this.facilities = facilities;
    this.spec = machine.spec();
    this.owner = machine.owner().id();
    this.checkpointer = checkpointer;
  }

  /** Why a replica is missing; empty if nothing is known. */
  String problem() {
    return failure.isEmpty() ? waiting : failure;
  }

  /** Whether the replica has an epoch of this owner and is still connected. */
  boolean isCurrent(NodeId node) {
    return checkpointer
        .link(node)
        .filter(link -> link.committedEpoch() > 0 && link.state() != LinkState.CONNECTING)
        .isPresent();
  }

  /** Brings the number of replicas to that of the specification, one at a time. */
  void reconcile(MachineRecord before) {
    check(before);
    MachineRecord machine =
        facilities.store().cached(spec.name()).filter(it -> it.isOwnedBy(owner)).orElse(before);
    List<Replica> replicas = machine.replicas();
    int wanted = spec.replication().replicas();
    if (replicas.size() > wanted) {
      drop(replicas.getLast());
    } else if (replicas.size() == wanted && machine.readyNodes().size() == wanted) {
      failure = "";
    } else if (replicas.size() < wanted
        && replicas.stream().allMatch(each -> each.node().isPresent())
        && nextSubmission.isOver()) {
      nextSubmission = Deadline.after(CHECK_INTERVAL);
      add(machine, task -> excluding(task, machine));
    }
  }

  private Tasks.Spec excluding(Tasks.Spec task, MachineRecord machine) {
    avoided.values().removeIf(Deadline::isOver);
    Tasks.Spec result = task.notOn(machine.owner().node());
    for (NodeId node : nodesOf(machine)) {
      result = result.notOn(node);
    }
    for (NodeId node : avoided.keySet()) {
      result = result.notOn(node);
    }
    return result;
  }

  private static List<NodeId> nodesOf(MachineRecord machine) {
    return machine.replicas().stream().flatMap(each -> each.node().stream()).toList();
  }

  /** Lists a new replica and submits its task; returns its id. */
  String add(MachineRecord machine, UnaryOperator<Tasks.Spec> placement) {
    String id = Facilities.newId();
    var _ = facilities.store().update(spec.name(), owner, it -> it.adding(id));
    byte[] input = Json.bytes(Map.of("name", spec.name(), "id", id));
    Tasks.Spec task =
        Tasks.Spec.of(
            taskName(id), machine.task(), facilities.context().component(), "replica", input);
    var _ = tasks().submit(placement.apply(task.with("requires", "qemu").withParentFiles()));
    return id;
  }

  /** Notes the progress of the replicas, and drops those that have failed. */
  void check(MachineRecord machine) {
    checkpointer.replicateTo(nodesOf(machine));
    for (Replica replica : machine.replicas()) {
      if (replica.phase() == Phase.COPYING && replica.node().filter(this::isCurrent).isPresent()) {
        var _ =
            facilities
                .store()
                .update(
                    spec.name(),
                    owner,
                    it -> it.advancing(replica.id(), Phase.COPYING, Phase.READY));
      }
    }
    if (nextCheck.isOver()) {
      nextCheck = Deadline.after(CHECK_INTERVAL);
      waiting = "";
      for (Replica replica : machine.replicas()) {
        whyFailed(replica)
            .ifPresent(
                reason -> {
                  failure = reason;
                  drop(replica);
                });
      }
    }
  }

  private Optional<String> whyFailed(Replica replica) {
    Tasks.Status task;
    try {
      task = tasks().await(taskName(replica.id()), Duration.ZERO);
    } catch (IllegalArgumentException e) {
      return Optional.of("a replica's task could not be submitted");
    }
    if (task.state() == Tasks.State.FAILED) {
      nextSubmission = Deadline.after(CHECK_INTERVAL.multipliedBy(5));
      String reason =
          task.detail().lines().findFirst().orElse("").replaceFirst("^\\S+Exception: ", "");
      // The task's node is not known any more, but the replica names it.
      ReplicaTask.nodeIn(reason).ifPresent(node -> avoided.put(node, Deadline.after(AVOIDANCE)));
      return Optional.of(reason);
    }
    if (task.ended() || replica.node().filter(node -> !facilities.isMember(node)).isPresent()) {
      return Optional.of("a replica was lost");
    }
    if (task.state() == Tasks.State.WAITING) {
      waiting = "a replica waits for a node: " + task.detail();
      // Its task excludes a node that may be tried again by now.
      return avoided.values().removeIf(Deadline::isOver) && replica.node().isEmpty()
          ? Optional.of(problem())
          : Optional.empty();
    }
    Optional<Link> link = replica.node().flatMap(checkpointer::link);
    waiting = link.map(Link::problem).orElse("");
    if (link.filter(it -> it.state() == LinkState.CONNECTING).isEmpty()) {
      connecting.remove(replica.id());
    } else if (connecting
        .computeIfAbsent(replica.id(), _ -> Deadline.after(CONNECT_LIMIT))
        .isOver()) {
      avoided.put(replica.node().orElseThrow(), Deadline.after(AVOIDANCE));
      return Optional.of("a replica can't be reached: " + waiting);
    }
    if (link.filter(it -> it.state() == LinkState.TOO_SLOW).isPresent()) {
      avoided.put(replica.node().orElseThrow(), Deadline.after(AVOIDANCE));
      return Optional.of("the link is too slow: " + waiting);
    }
    return Optional.empty();
  }

  /** Takes a replica off the record. Its task sees that, and deletes its files. */
  void drop(Replica replica) {
    connecting.remove(replica.id());
    facilities
        .store()
        .update(spec.name(), owner, it -> it.without(replica.id()))
        .ifPresent(machine -> checkpointer.replicateTo(nodesOf(machine)));
    cancelUnlessRunning(replica);
  }

  /** A task that waits for a node would not see that it is no longer wanted. */
  void cancelUnlessRunning(Replica replica) {
    try {
      if (tasks().await(taskName(replica.id()), Duration.ZERO).state() == Tasks.State.WAITING) {
        tasks().cancel(taskName(replica.id()));
      }
    } catch (IllegalArgumentException e) {
      // It was never submitted.
    }
  }

  private String taskName(String id) {
    return spec.name() + "." + id;
  }

  private Tasks tasks() {
    return facilities.context().tasks();
  }
}
