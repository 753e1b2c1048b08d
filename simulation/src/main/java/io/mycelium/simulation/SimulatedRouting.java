package io.mycelium.simulation;

import io.mycelium.actors.service.MemberReport;
import io.mycelium.actors.service.ServiceCommand;
import io.mycelium.actors.service.ServiceRouting;
import io.mycelium.api.TaskId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.jspecify.annotations.Nullable;

/** The ports of services on one member: it keeps their tables, and reports its connections. */
final class SimulatedRouting {
  private final NodeProcess process;
  private final Map<String, ServiceRouting.Table> tables = new TreeMap<>();
  private @Nullable ActorRef<ServiceRouting> actor;
  private boolean listed;

  SimulatedRouting(NodeProcess process) {
    this.process = process;
  }

  void start() {
    actor =
        process.receiver(
            message -> {
              ServiceRouting.Table table = (ServiceRouting.Table) message;
              report(
                  tables.merge(
                      table.service(),
                      table,
                      (own, sent) -> sent.serial() < own.serial() ? own : sent));
            });
    process.world.time.every(
        process,
        1_000,
        () ->
            tables.values().stream().filter(table -> connections(table) > 0).forEach(this::report));
  }

  /** The cluster's receptionist lists the actors of reachable members. */
  void updateListing() {
    World world = process.world;
    boolean reachable =
        !process.removed
            && world.time.millis() - process.heardAtMs < SimulatedCluster.UNREACHABLE_MS;
    if (actor != null && listed != reachable) {
      listed = reachable;
      Adapter.toTyped(world.system())
          .receptionist()
          .tell(
              reachable
                  ? Receptionist.register(ServiceRouting.KEY, actor)
                  : Receptionist.deregister(ServiceRouting.KEY, actor));
    }
  }

  List<TaskId> endpoints(String service) {
    return Optional.ofNullable(tables.get(service)).stream()
        .flatMap(table -> table.endpoints().stream())
        .map(ServiceRouting.Endpoint::task)
        .sorted()
        .toList();
  }

  private int connections(ServiceRouting.Table table) {
    return process.world.clients.connections.getOrDefault(table.service(), 0);
  }

  private void report(ServiceRouting.Table table) {
    int open = connections(table);
    MemberReport report =
        new MemberReport(
            process.machine.id,
            table.serial(),
            open,
            open == 0 ? List.of() : endpoints(table.service()),
            process.machine.name + ":" + table.port(),
            "");
    process.tell(
        ServiceCommand.KEY,
        table.service(),
        new ServiceCommand.Report(report, Objects.requireNonNull(actor)));
  }
}
