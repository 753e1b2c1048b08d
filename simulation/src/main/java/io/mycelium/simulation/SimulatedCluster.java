package io.mycelium.simulation;

import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.witness.WitnessSet;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Membership, the leases of nodes and the wardens, with the times of the profile {@code lan}. */
final class SimulatedCluster {
  static final long UNREACHABLE_MS = 7_000;

  private static final long TICK_MS = 500;
  private static final int OFFER_TICKS = 3;
  static final long LEASE_MS = 13_000;
  private static final long REMOVAL_MS = 15_000;
  private static final long RESTART_MS = 2_000;
  private static final String ACTORS = "/user/";

  final List<Machine> machines;

  /** The workers that have not vanished. */
  final List<Machine> workers = new ArrayList<>();

  /** The workers that are off for good. */
  final List<Machine> vanished = new ArrayList<>();

  final List<NodeProcess> members = new ArrayList<>();

  private final World world;
  private final List<Machine> all = new ArrayList<>();
  private final List<NodeProcess> processes = new ArrayList<>();

  SimulatedCluster(World world, int nodes, int workerCount) {
    this.world = world;
    this.machines =
        IntStream.rangeClosed(1, nodes)
            .mapToObj(number -> new Machine(world, "n" + number, number))
            .toList();
    IntStream.rangeClosed(nodes + 1, nodes + workerCount)
        .forEach(number -> workers.add(new Machine(world, "n" + number, number)));
    all.addAll(machines);
    all.addAll(workers);
  }

  void start() {
    workers.forEach(world.turnover::register);
    world.time.every(
        null,
        TICK_MS,
        () -> {
          List.copyOf(members).forEach(this::watch);
          workers.forEach(this::watchWorker);
          all().forEach(this::startIfDown);
          if (all.size() > machines.size()) {
            members.forEach(member -> member.gateway.updateListing());
          }
          members.stream()
              .filter(NodeProcess::runs)
              .forEach(member -> member.afterMs(0, member.view::gossip));
          processes.forEach(process -> process.routing.updateListing());
          world.sharding.rebalance();
          if (world.time.millis() / TICK_MS % OFFER_TICKS == 0) {
            agents().stream()
                .filter(agent -> agent.runs() && !agent.machine.programs.attempts().isEmpty())
                .forEach(
                    agent -> agent.afterMs(0, () -> agent.machine.programs.offer(agent, false)));
          }
        });
  }

  /** The last machine that has had a name. */
  Machine machine(String name) {
    return all.reversed().stream().filter(is -> is.name.equals(name)).findFirst().orElseThrow();
  }

  void add(Machine worker) {
    workers.add(worker);
    all.add(worker);
  }

  /** Switches a worker off for good. */
  void retire(NodeProcess worker) {
    workers.remove(worker.machine);
    vanished.add(worker.machine);
    worker.powerOff(Long.MAX_VALUE);
  }

  /** The machines of the members, and then those of the workers. */
  List<Machine> all() {
    return all;
  }

  /** The processes of the workers that have not ended. */
  Stream<NodeProcess> workerProcesses() {
    return workers.stream()
        .flatMap(machine -> Stream.ofNullable(machine.process))
        .filter(process -> !process.dead);
  }

  /** The members and the workers. */
  List<NodeProcess> agents() {
    return Stream.concat(members.stream(), workerProcesses()).toList();
  }

  /** The ready members and the workers. */
  List<NodeProcess> readyAgents() {
    return Stream.concat(ready().stream(), workerProcesses()).toList();
  }

  /** The process of the actor with this path; null for Pekko's own actors. */
  @Nullable NodeProcess ownerOf(String path) {
    return path.startsWith(ACTORS)
        ? processes.get(Integer.parseInt(path, ACTORS.length(), path.indexOf('-'), 10) - 1)
        : null;
  }

  /** The members that take requests. */
  List<NodeProcess> ready() {
    return members.stream().filter(member -> member.answers() && member.card != null).toList();
  }

  /** Ends the cluster, so that nobody hears of a removal; false if it has no member. */
  boolean powerOffAll(long untilMs) {
    boolean any = !members.isEmpty();
    for (NodeProcess process : processes) {
      process.powerOff(untilMs);
      process.removed = true;
    }
    members.clear();
    return any;
  }

  /**
   * Ends a member for good, unless the fleet would then need an operator, or an ephemeral worker.
   */
  boolean destroy(NodeProcess process) {
    if (workers.size() > 1 && workers.contains(process.machine)) {
      retire(process);
      world.turnover.makeEphemeral(process.machine);
      return true;
    }
    WitnessSet witnesses = world.journal.fleet.of(FleetSupervisor.ID).roles().witnesses().current();
    boolean survivable =
        machines.contains(process.machine)
            && machines.size() > 3
            && remaining().size() == machines.size()
            && witnesses.nodes().size() == 3;
    if (survivable) {
      process.powerOff(Long.MAX_VALUE);
    }
    return survivable;
  }

  /** The machines that are not destroyed. */
  List<Machine> remaining() {
    return machines.stream().filter(machine -> machine.offUntilMs < Long.MAX_VALUE).toList();
  }

  private void watch(NodeProcess member) {
    long now = world.time.millis();
    if (member.runs()) {
      member.storeTime.asked(!world.faults.isArmed(Action.STORE_AWAY));
    }
    if (member.answers()) {
      member.heardAtMs = now;
      member.afterMs(0, member.fence::release);
    } else if (member.runs() && now - member.heardAtMs >= LEASE_MS) {
      member.exit("halts at the end of its lease");
    }
    if (now - member.heardAtMs >= REMOVAL_MS
        || (member.deathIsProven && !member.machine.isCutOff())) {
      remove(member);
    }
  }

  /** The warden kills a frozen worker at the end of its lease, and attests a death to a member. */
  private void watchWorker(Machine machine) {
    NodeProcess process = machine.process;
    if (process == null || process.removed) {
      return;
    }
    if (!process.runs() && process.leaseHasExpired.getAsBoolean()) {
      process.exit("is killed at the end of its lease");
    }
    if (process.dead) {
      process.removed = true;
      machine.offUntilMs = Math.max(machine.offUntilMs, world.time.millis() + RESTART_MS);
      ready().stream()
          .filter(_ -> process.deathIsProven && !machine.isCutOff())
          .findFirst()
          .ifPresent(
              member ->
                  member.afterMs(
                      0, () -> member.gateway.lost(machine.id, process.incarnation.get())));
    }
  }

  private void remove(NodeProcess member) {
    world.story.note(member.machine.name + " is removed from the cluster");
    member.removed = true;
    members.remove(member);
    member.machine.offUntilMs =
        Math.max(member.machine.offUntilMs, world.time.millis() + RESTART_MS);
    members.forEach(
        other ->
            other.afterMs(world.time.draw(other.uid, TICK_MS), () -> other.view.removed(member)));
    // A frozen process first resumes, and runs until it learns of its removal.
    member.afterMs(
        0,
        () ->
            member.afterMs(
                world.time.draw(member.uid, LEASE_MS), () -> member.exit("learns of its removal")));
  }

  private void startIfDown(Machine machine) {
    NodeProcess last = machine.process;
    if ((last == null || (last.dead && last.removed))
        && !machine.isCutOff()
        && world.time.millis() >= machine.offUntilMs) {
      NodeProcess next = new NodeProcess(world, machine, processes.size() + 1);
      processes.add(next);
      boolean isMember = machines.contains(machine);
      if (isMember) {
        members.add(next);
      }
      machine.process = next;
      world.story.note(machine.name + " starts");
      next.afterMs(
          0, isMember ? () -> new NodeBoot(next).start() : () -> new SimulatedWorker(next).start());
    }
  }
}
