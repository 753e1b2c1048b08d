package io.mycelium.simulation;

import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.worker.EphemeralWorkers;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.join.Roster;
import io.mycelium.machine.journal.RecordCopies;
import io.mycelium.node.gateway.WorkerDepartures;
import io.mycelium.persistence.SharedRecords;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Lets workers come and go through the product's roster and departures. The roster's records are in
 * memory and never fail, and all members share its cache, which so is always current.
 */
final class WorkerTurnover implements SharedRecords {
  private static final long FORGET_AFTER_SECONDS = 10;

  private final World world;
  private final Map<String, Map<String, String>> records = new HashMap<>();
  private final Roster roster = new Roster(this, _ -> false);
  private final Map<Integer, WorkerDepartures> sweepers = new HashMap<>();
  private int replaced;
  private boolean sweeps;

  WorkerTurnover(World world) {
    this.world = world;
  }

  void register(Machine worker) {
    roster.register(
        new FleetMember(worker.name, worker.id.value(), "", "", false, false, true, ""));
  }

  boolean hasDeparted(NodeId worker) {
    return sweeps && roster.hasDeparted(worker.value());
  }

  /**
   * Removes a worker by an admin's order, whether it runs or not. At the step's end an ephemeral
   * one joins under its name. False if nothing is removed.
   */
  boolean replace(Step step) {
    List<Machine> present =
        world.cluster.workers.stream().filter(worker -> !hasDeparted(worker.id)).toList();
    if (present.isEmpty() || world.cluster.ready().isEmpty() || replaced == Machine.SPARE_KEYS) {
      return false;
    }
    Machine old = present.get(step.number() % present.size());
    var _ = departuresOf(world.cluster.ready().getFirst()).remove(old.id, Workload.ADMIN);
    startSweeps();
    int key = Scenario.MAX_NODES + ++replaced;
    world.time.afterMs(
        step.forMs(),
        () -> {
          world.story.note("n%d joins under the name %s".formatted(key, old.name));
          Machine next = new Machine(world, old.name, key);
          register(next);
          makeEphemeral(next);
          world.cluster.add(next);
        });
    return true;
  }

  /** Gives a worker the terms of an ephemeral one's join token. */
  void makeEphemeral(Machine worker) {
    roster
        .withId(worker.id.value())
        .filter(entry -> !entry.removed())
        .ifPresent(
            entry ->
                all(RecordCopies.ROSTER)
                    .put(worker.name, Json.write(entry.withTerms(false, FORGET_AFTER_SECONDS))));
    var _ = roster.all();
    startSweeps();
  }

  private void startSweeps() {
    if (!sweeps) {
      sweeps = true;
      world.time.every(
          null,
          EphemeralWorkers.PERIOD.toMillis(),
          () ->
              world.threads.onMember(
                  0,
                  "the sweep for workers",
                  leader -> departuresOf(leader).sweep(roster.all(), _ -> false)));
    }
  }

  private WorkerDepartures departuresOf(NodeProcess member) {
    return sweepers.computeIfAbsent(
        member.uid,
        _ ->
            new WorkerDepartures(
                new WorkerDepartures.Ports(
                    Optional.of(roster),
                    new Supervisor(member),
                    _ -> OptionalInt.empty(),
                    (_, _) -> List.of(),
                    (worker, _) -> world.story.note(worker.id() + " has departed"),
                    member::nanos)));
  }

  private record Supervisor(NodeProcess member) implements WorkerDepartures.Supervisor {
    @Override
    public List<FleetReply.NodeLine> nodes() {
      CompletableFuture<FleetReply> reply =
          member.world.threads.await(
              member.<FleetCommand, FleetReply>ask(
                  FleetSupervisor.KEY,
                  FleetSupervisor.ID,
                  FleetCommand.Describe::new,
                  Duration.ofSeconds(3)));
      if (reply.isCompletedExceptionally()) {
        throw new UnavailableException("the supervisor does not answer", reply.exceptionNow());
      }
      return ((FleetReply.Description) reply.resultNow()).nodes();
    }

    @Override
    public void forget(NodeId worker) {
      member.tell(FleetSupervisor.KEY, FleetSupervisor.ID, new FleetCommand.ForgetWorker(worker));
    }
  }

  @Override
  public Map<String, String> all(String kind) {
    return records.computeIfAbsent(kind, _ -> new TreeMap<>());
  }

  @Override
  public String get(String kind, String name) {
    return all(kind).getOrDefault(name, "");
  }

  @Override
  public boolean swap(String kind, String name, String expected, String next) {
    if (get(kind, name).equals(expected)) {
      all(kind).compute(name, (_, _) -> next.isEmpty() ? null : next);
    }
    return get(kind, name).equals(next);
  }
}
