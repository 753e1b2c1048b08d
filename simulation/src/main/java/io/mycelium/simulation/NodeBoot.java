package io.mycelium.simulation;

import io.mycelium.actors.agent.DynamicComponentManager;
import io.mycelium.actors.agent.LastEnd;
import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.agent.memory.MemoryPorts;
import io.mycelium.actors.agent.memory.MemoryReading;
import io.mycelium.actors.agent.memory.MemorySettings;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.fleet.FleetWaker;
import io.mycelium.actors.fleet.Vitals;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentPort;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.ShardedInstances;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobCommand;
import io.mycelium.actors.node.Capacity;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeDescription;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.node.NodeReply;
import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.release.RolloutWaker;
import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.actors.resident.ResidentCommand;
import io.mycelium.actors.role.RoleReporter;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleCommand;
import io.mycelium.actors.service.ServiceCommand;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.actors.task.OpenTasks;
import io.mycelium.actors.task.TaskWaker;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.fetch.BundleUses;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** Starts the product's agent, wakers and reporter in a process, and joins it to the fleet. */
final class NodeBoot implements AgentPort {
  static final long GIB = 1L << 30;

  private static final Duration SECOND = Duration.ofSeconds(1);
  static final FleetView.Capacity FREE = new FleetView.Capacity(1, GIB, GIB, 8 * GIB);

  private final NodeProcess process;
  private final World world;
  private final Machine machine;
  private final ActorRef<NodeAgent.Command> agent;

  NodeBoot(NodeProcess process) {
    this.process = process;
    this.world = process.world;
    this.machine = process.machine;
    this.agent = startAgent(process, process);
  }

  /** Starts the agent of a member or a worker, which reaches its instances through these. */
  static ActorRef<NodeAgent.Command> startAgent(NodeProcess process, Entities entities) {
    return process.spawn(
        NodeAgent.create(
            process.incarnation,
            new NodeAgent.Parts(
                new SporeBoard(),
                Behaviors.ignore(),
                _ -> Behaviors.ignore(),
                _ -> Behaviors.ignore(),
                incarnation -> manager(process, entities, incarnation))));
  }

  void start() {
    EntityTypes.register(process, this);
    if (!world.cluster.workers.isEmpty() || !world.cluster.vanished.isEmpty()) {
      process.gateway.start();
    }
    untilAnswered(
        NodeActor.KEY,
        machine.id.value(),
        (ActorRef<NodeReply> to) ->
            new NodeCommand.Start(
                "process-" + process.uid, NodeKind.RHIZOMORPH, "", new Capacity(1, GIB, GIB), to),
        reply -> join((NodeReply.Started) reply));
  }

  private static Behavior<DynamicComponentManager.Message> manager(
      NodeProcess process, Entities entities, LongSupplier incarnation) {
    World world = process.world;
    Machine machine = process.machine;
    ShardedInstances instances = new ShardedInstances(machine.id, entities);
    MemoryPorts memory =
        new MemoryPorts(
            new MemorySettings(
                MemorySettings.quota(GIB, Duration.ZERO),
                Map.of(),
                Duration.ofSeconds(5),
                Duration.ofSeconds(30)),
            (component, generation, why) ->
                instances.tell(component, new ComponentCommand.Evict(generation, why)),
            (MemoryReading reading) -> process.memory = reading.slots());
    return DynamicComponentManager.create(
        new DynamicComponentManager.Settings(
            new SimulatedBundles(machine, world.faults, new BundleUses()),
            process.slots,
            work -> process.afterMs(world.time.draw(0, 500), work),
            incarnation,
            EntityTypes.INSTANCES.leaseTtl().dividedBy(3),
            (Lease lease) ->
                instances.tell(lease.component(), new ComponentCommand.Renew(lease, null)),
            _ -> {},
            memory,
            LastEnd.NONE,
            (ComponentId component) -> instances.tell(component, new ComponentCommand.Stocked())),
        process::nanos);
  }

  private void join(NodeReply.Started started) {
    untilAnswered(
        FleetSupervisor.KEY,
        FleetSupervisor.ID,
        (ActorRef<FleetReply> to) ->
            new FleetCommand.NodeJoined(
                machine.id, started.incarnation(), started.kind(), process.uid, to),
        reply -> {
          if (reply instanceof FleetReply.Refused(String reason)) {
            process.exit("may not join: " + reason);
            return;
          }
          agent.tell(new NodeAgent.Command.Incarnated(started.incarnation()));
          followStanding(started.incarnation());
          process.witness.begin(started.incarnation());
          startWakers();
          startReporter();
          process.routing.start();
        });
  }

  private void followStanding(long incarnation) {
    FleetView.Holdings holdings = machine.bundles::containsKey;
    ActorRef<NodeDescription> answers =
        process.receiver(
            known -> {
              NodeState state = known.state();
              if (state.incarnation() > incarnation
                  || (state.incarnation() == incarnation && state.lost())) {
                process.exit("learns that its incarnation has ended");
              }
              process.card =
                  new FleetView.NodeFacts(
                      machine.id,
                      incarnation,
                      state.kind(),
                      "",
                      FREE,
                      holdings,
                      true,
                      state.drained());
            });
    world.time.every(
        process,
        1_000,
        () -> process.tell(NodeActor.KEY, machine.id.value(), new NodeCommand.Describe(answers)));
    process.onOrderlyStop =
        () -> {
          if (process.endsPrograms) {
            agent.tell(new NodeAgent.Command.Stopping());
          }
          process.tell(
              NodeActor.KEY,
              machine.id.value(),
              new NodeCommand.Stopping(incarnation, process.receiver(_ -> {})));
        };
  }

  private void startWakers() {
    SimulatedJournal journal = world.journal;
    OpenTasks open =
        (after, limit) ->
            journal.call(
                () ->
                    journal.tasks.open.tailSet(after, false).stream()
                        .limit(limit)
                        .map(TaskId::new)
                        .toList());
    process.spawn(FleetWaker.create(process, _ -> process.view.membership(), SECOND));
    process.spawn(
        TaskWaker.create(machine.id, process, open, _ -> process.view.membership(), SECOND));
    process.spawn(
        RolloutWaker.create(
            process,
            () -> journal.call(() -> journal.releases.open.stream().map(ComponentId::new).toList()),
            Duration.ofSeconds(10)));
    wake(ResidentActor.KEY, journal.residents.open, new ResidentCommand.Wake());
    wake(ServiceCommand.KEY, journal.services.open, new ServiceCommand.Wake());
    wake(JobActor.KEY, journal.jobs.open, new JobCommand.Wake());
    wake(ScheduleActor.KEY, journal.schedules.open, new ScheduleCommand.Wake());
  }

  private <M> void wake(EntityTypeKey<M> key, Set<String> open, M wake) {
    world.time.every(process, 10_000, () -> open.forEach(id -> process.tell(key, id, wake)));
  }

  private void startReporter() {
    // The reporter takes the vitals from a signed card, which this node does not have.
    Entities withVitals =
        new Entities() {
          @Override
          public <M> void tell(EntityTypeKey<M> key, String id, M message) {
            world.sharding.send(
                process,
                key.name(),
                id,
                message instanceof FleetCommand.Report report ? healthy(report) : message);
          }

          @Override
          public <M, R> CompletionStage<R> ask(
              EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> message, Duration timeout) {
            return process.ask(key, id, message, timeout);
          }
        };
    process.spawn(
        RoleReporter.create(
            new RoleReporter.Ports(
                withVitals,
                machine.key,
                new SporeBoard(),
                machine,
                () -> SimulatedReleases.LOG,
                EntityTypes.PROMOTION,
                Set::of,
                process.uid,
                () -> process.nanos() / VirtualTime.MS)));
  }

  private FleetCommand.Report healthy(FleetCommand.Report report) {
    long uptimeMs = report.vitals().uptimeMs();
    Vitals vitals =
        new Vitals(
            "",
            machine.name,
            uptimeMs,
            process.card != null && process.card.drained(),
            "",
            "",
            uptimeMs);
    return new FleetCommand.Report(
        report.node(),
        report.memberUid(),
        vitals,
        report.restarting(),
        report.witnesses(),
        report.endorsement(),
        report.replyTo());
  }

  private <M, R> void untilAnswered(
      EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> request, Consumer<R> then) {
    var _ =
        process
            .ask(key, id, request, Duration.ofSeconds(3))
            .whenComplete(
                (reply, failure) ->
                    process.afterMs(
                        0,
                        failure == null
                            ? () -> then.accept(reply)
                            : () -> untilAnswered(key, id, request, then)));
  }

  @Override
  public NodeId node() {
    return machine.id;
  }

  @Override
  public long incarnation() {
    return process.incarnation.get();
  }

  @Override
  public Map<String, String> settings(ComponentId component) {
    return Map.of();
  }

  @Override
  public void tell(AgentCommand order) {
    world.network.send(
        process, process, order, () -> agent.tell(new NodeAgent.Command.Order(order)));
  }
}
