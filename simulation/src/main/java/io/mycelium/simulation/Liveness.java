package io.mycelium.simulation;

import io.mycelium.actors.agent.memory.MemoryReading;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.resident.ResidentState;
import io.mycelium.actors.resident.Selector;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.service.Replica;
import io.mycelium.actors.service.ServiceState;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.lifecycle.Bundle;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.Slot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The states that a fleet must reach once faults stop. The checks read only the journal and the
 * slots, because a question could wake an entity that the fleet has forgotten.
 */
final class Liveness {
  private final World world;
  private final SimulatedJournal journal;
  private final List<Violation> open = new ArrayList<>();

  private Liveness(World world) {
    this.world = world;
    this.journal = world.journal;
  }

  /** Why the fleet does not work as it should while its endless work exists. */
  static Optional<Violation> notWhole(World world) {
    Liveness check = new Liveness(world);
    check.nodes();
    world.cluster.workers.forEach(check::worker);
    world.cluster.vanished.forEach(check::forgotten);

    world.journal.residents.states.forEach(check::resident);
    world.journal.services.states.forEach(check::service);
    world.journal.schedules.states.forEach(check::schedule);
    world.clients.acknowledged.keySet().stream()
        .filter(world.journal.tasks.open::contains)
        .forEach(check::openTask);
    check.require(
        world.journal.releases.open.isEmpty(),
        "ROLLOUTS_END",
        world.journal.releases.open + " are still rolled out");
    world.cluster.ready().forEach(check::watch);
    world.tokens.difference().ifPresent(text -> check.require(false, TokenCopies.INVARIANT, text));
    check.requests();
    // Last, because the agent's reading lags and would hide a lasting violation.
    world.cluster.agents().forEach(check::references);
    return check.open.stream().findFirst();
  }

  /** Why the fleet is not idle after the end of all residents, services and schedules. */
  static Optional<Violation> notIdle(World world) {
    Liveness check = new Liveness(world);
    world.journal.tasks.open.forEach(check::openTask);
    check.requests();
    check.workloads();
    check.slots();
    return check.open.stream().findFirst();
  }

  /** Why the entities, which were just woken, still record slots, leases or bundles. */
  static Optional<Violation> notEmpty(World world) {
    Liveness check = new Liveness(world);
    check.requests();
    check.records();
    world.cluster.remaining().forEach(check::bundles);
    world.cluster.workers.forEach(check::bundles);
    return check.open.stream().findFirst();
  }

  /** The requests that have no answer yet. */
  static Optional<Violation> notAnswered(World world) {
    Liveness check = new Liveness(world);
    check.requests();
    return check.open.stream().findFirst();
  }

  private void nodes() {
    FleetState fleet = journal.fleet.of(FleetSupervisor.ID);
    WitnessSet witnesses = fleet.roles().witnesses().current();
    List<Machine> machines = world.cluster.remaining();
    require(world.cluster.ready().size() == machines.size(), "CONVERGENCE", "a node is not ready");
    for (Machine machine : machines) {
      NodeState own = journal.nodes.of(machine.id.value());
      require(
          fleet
              .node(machine.id)
              .filter(
                  known ->
                      known.standing() == FleetState.Standing.PRESENT
                          && known.incarnation() == own.incarnation()
                          && known.kind() == own.kind())
              .isPresent(),
          "CONVERGENCE",
          "the supervisor and the node disagree on " + machine.name);
      require(
          machine.ledger().set().equals(witnesses),
          "ONE_WITNESS_SET",
          machine.name + " follows outdated witnesses");
    }
    require(
        fleet.roles().promotion() == null
            && fleet.sclerotia().size() == Math.min(machines.size(), fleet.roles().wanted())
            && witnesses.nodes().equals(fleet.sclerotia()),
        "CONVERGENCE",
        "the sclerotia are %s, the witnesses %s".formatted(fleet.sclerotia(), witnesses.nodes()));
  }

  private void worker(Machine machine) {
    long incarnation = machine.running().map(process -> process.incarnation.get()).orElse(0L);
    require(
        journal
                .fleet
                .of(FleetSupervisor.ID)
                .node(machine.id)
                .filter(
                    known ->
                        known.standing() == FleetState.Standing.PRESENT
                            && known.incarnation() == incarnation)
                .isPresent()
            && world.cluster.ready().stream()
                .allMatch(member -> member.gateway.board.connected(machine.id).isPresent()),
        "CONVERGENCE",
        "worker %s is not connected".formatted(machine.name));
  }

  private void forgotten(Machine worker) {
    require(
        journal.fleet.of(FleetSupervisor.ID).node(worker.id).isEmpty(),
        "CONVERGENCE",
        "the vanished worker %s is still listed".formatted(worker.name));
  }

  private void references(NodeProcess node) {
    for (MemoryReading.SlotMemory held : node.memory) {
      String instance = new InstanceId(node.machine.id, held.slot().component()).toString();
      int leases = journal.instances.of(instance).refCount(held.slot().generation());
      require(
          held.users() == leases,
          "REFERENCE_COUNTS",
          "the agent counts %s users of %s, which has %s leases"
              .formatted(held.users(), instance, leases));
    }
  }

  private void watch(NodeProcess node) {
    require(
        node.watched == null
            || node.watched.equals(world.stores.contents("KeyValue|" + StoreWorkload.STORE)),
        "WATCHES_FOLLOW",
        "the watch on %s has outdated values".formatted(node.machine.name));
  }

  private void resident(String name, ResidentState state) {
    boolean onAll = Objects.requireNonNull(state.rule()).selector().kind() == Selector.Kind.ALL;
    for (NodeProcess node : world.cluster.readyAgents()) {
      long wanted =
          onAll || journal.nodes.of(node.machine.id.value()).kind().isSclerotium() ? 1 : 0;
      long running = tasks("resident." + name, node).count();
      require(
          running == wanted,
          "WHOLE",
          "resident %s runs %s times on %s".formatted(name, running, node.machine.name));
    }
  }

  private void service(String name, ServiceState state) {
    List<TaskId> healthy =
        state.in(Replica.Stage.HEALTHY).stream().map(Replica::task).sorted().toList();
    List<TaskId> running =
        world.cluster.readyAgents().stream()
            .flatMap(node -> tasks("service." + name, node))
            .sorted()
            .toList();
    require(
        healthy.size() == Objects.requireNonNull(state.rule()).scaling().min()
            && running.equals(healthy),
        "WHOLE",
        "service %s has the endpoints %s, and runs %s".formatted(name, healthy, running));
    world
        .cluster
        .ready()
        .forEach(
            node ->
                require(
                    node.routing.endpoints(name).equals(healthy),
                    "WHOLE",
                    "%s has outdated endpoints of %s".formatted(node.machine.name, name)));
  }

  private static Stream<TaskId> tasks(String owner, NodeProcess node) {
    return node.slots
        .running()
        .map(LeaseHolder::task)
        .filter(task -> task.value().startsWith(owner + "."));
  }

  private void schedule(String name, ScheduleState state) {
    Duration behind =
        Duration.between(state.through(), Machine.EPOCH.plusMillis(world.time.millis()));
    require(
        behind.abs().toSeconds() <= 60,
        "DUE_ONCE",
        "%s is %s behind the clock".formatted(name, behind));
  }

  private void openTask(String task) {
    open.add(
        new Violation(
            "WORK_ENDS",
            "%s stays %s".formatted(task, journal.tasks.of(task).getClass().getSimpleName())));
  }

  private void requests() {
    require(
        world.clients.unanswered.isEmpty(),
        "WORK_ENDS",
        "no answer from " + world.clients.unanswered);
    require(
        world.threads.unfinished().isEmpty(), "WORK_ENDS", world.threads.unfinished() + " go on");
  }

  private void workloads() {
    require(journal.services.open.isEmpty(), "WORK_ENDS", journal.services.open + " still serve");
    require(journal.jobs.open.isEmpty(), "WORK_ENDS", journal.jobs.open + " stay open");
    require(
        journal.residents.open.isEmpty(), "WORK_ENDS", journal.residents.open + " are not removed");
    journal
        .schedules
        .states
        .values()
        .forEach(
            state ->
                require(
                    state.runs().open().isEmpty(), "DUE_ONCE", state.runs().open() + " stay due"));
  }

  private void slots() {
    for (NodeProcess node : world.cluster.agents()) {
      require(
          node.machine.programs.attempts().isEmpty(),
          "ATTEMPTS_STOP",
          "%s keeps the programs of %s"
              .formatted(node.machine.name, node.machine.programs.attempts()));
      node.slots
          .running()
          .forEach(
              attempt ->
                  open.add(new Violation("ATTEMPTS_STOP", Safety.name(attempt) + " still runs")));
      node.slots.loaded.forEach(
          slot ->
              open.add(
                  new Violation(
                      "IDLE_UNLOADS",
                      "%s/%s stays loaded".formatted(node.machine.name, slot.wanted.component()))));
    }
  }

  private void records() {
    journal.instances.states.forEach(
        (id, state) ->
            require(
                state.leases().isEmpty() && state.liveSlots().isEmpty(),
                "REFERENCE_COUNTS",
                "%s records the slots %s and %s leases"
                    .formatted(
                        id,
                        state.liveSlots().stream().map(Slot::phase).toList(),
                        state.leases().size())));
  }

  private void bundles(Machine machine) {
    for (String component : SimulatedReleases.COMPONENTS) {
      String id = new InstanceId(machine.id, new ComponentId(component)).toString();
      for (Bundle bundle : journal.instances.of(id).bundles()) {
        require(
            bundle.phase() == Bundle.Phase.REMOVED || bundle.phase() == Bundle.Phase.FAILED,
            "BUNDLES_GO",
            "%s records %s as %s".formatted(id, bundle.version(), bundle.phase()));
      }
    }
    require(machine.bundles.isEmpty(), "BUNDLES_GO", machine.name + " keeps a bundle");
  }

  private void require(boolean holds, String invariant, String detail) {
    if (!holds) {
      open.add(new Violation(invariant, detail));
    }
  }
}
