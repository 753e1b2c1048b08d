package io.mycelium.node.address;

import io.mycelium.actors.service.MemberReport;
import io.mycelium.actors.service.ServiceRouting.Table;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Deadline;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.node.api.Metric;
import io.mycelium.runtime.stream.Link;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ports of all services on this member: applies their tables, and reports to their entities.
 * One thread does both, so a report's serial and its replicas in use belong together.
 */
public final class ServicePorts implements AutoCloseable {
  /** How often {@link #refresh} is to be called. */
  public static final Duration REFRESH_EVERY = Duration.ofSeconds(45);

  private static final Logger LOG = LoggerFactory.getLogger(ServicePorts.class);

  private record Service(Balancer balancer, ServiceConnections connections, Listeners listeners) {
    boolean needsTicks() {
      return connections.isBusy() || !listeners.problem().isEmpty();
    }
  }

  private final AddressSettings settings;
  private final Members members;
  private final BiConsumer<String, MemberReport> reports;
  private final List<SharedPorts> addresses;
  private final Semaphore permits;
  private final LocalReplicas local;
  private final ReplicaLinks links;
  private final Map<String, Service> services = new ConcurrentHashMap<>();
  private final ScheduledThreadPoolExecutor control =
      new ScheduledThreadPoolExecutor(
          1,
          Thread.ofVirtual().name("service-ports").factory(),
          new ThreadPoolExecutor.DiscardPolicy());
  private boolean tickDue;

  /**
   * @param ports the port that this node gave to the running attempt of a task
   * @param reports sends a report to the entity of the named service
   */
  public ServicePorts(
      AddressSettings settings,
      Members members,
      Function<TaskId, OptionalInt> ports,
      BiConsumer<String, MemberReport> reports) {
    this.settings = settings;
    this.members = members;
    this.reports = reports;
    this.addresses =
        settings.binds().stream().map(bind -> new SharedPorts(bind, settings.locks())).toList();
    this.permits = new Semaphore(settings.maxConnections());
    this.local = new LocalReplicas(ports, permits);
    this.links = new ReplicaLinks(members, local);
    control.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /** Applies a table unless a newer one is known, and reports. Does not block. */
  public void use(Table table) {
    after(
        Duration.ZERO,
        () -> {
          Service service = services.computeIfAbsent(table.service(), _ -> create(table));
          if (table.serial() >= service.balancer().table().serial()) {
            service.balancer().use(table);
            service.connections().forEach(ClientConnection::detachIfDue);
            listen(service);
          }
          report(table.service());
        });
  }

  /**
   * Reports on every service, so that a lost table is resent, and closes the links of former
   * members.
   */
  public void refresh() {
    after(
        Duration.ZERO,
        () -> {
          local.disconnect(node -> !members.has(node));
          services.values().forEach(this::listen);
          services.keySet().forEach(this::report);
        });
  }

  /** Takes over a link on which a peer asks for replicas of this node. */
  public void accept(NodeId from, Link link) {
    local.accept(from, link);
  }

  /** Why this member could not listen on a port, with a remedy. Ports of services count as free. */
  public Optional<String> whyTaken(int port) {
    try {
      addresses.getFirst().check(port);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(addresses.getFirst().problem(port, e));
    }
  }

  /** The last table of each service, by name. */
  public List<Table> tables() {
    return services.values().stream()
        .map(service -> service.balancer().table())
        .sorted(Comparator.comparing(Table::service))
        .toList();
  }

  /** HOST:PORT, if this member listens for the service. */
  Optional<String> address(String name) {
    return Optional.ofNullable(services.get(name))
        .filter(service -> service.listeners().isListening())
        .map(
            service ->
                NodeAddress.bracketed(settings.host()) + ":" + service.balancer().table().port());
  }

  /** The metrics of all services. */
  public List<Metric> metrics() {
    return services.values().stream()
        .flatMap(each -> each.connections().metrics(each.listeners().isListening()).stream())
        .toList();
  }

  private Service create(Table table) {
    Balancer balancer = new Balancer(table, members, links, settings.holdLimit());
    ServiceConnections connections =
        new ServiceConnections(
            balancer,
            permits,
            settings.maxConnections() / 2,
            () -> after(Duration.ZERO, () -> report(table.service())));
    return new Service(balancer, connections, new Listeners(addresses, connections::accept));
  }

  private void listen(Service service) {
    service.listeners().listenOn(service.balancer().table().port());
  }

  private void report(String name) {
    Service service = services.get(name);
    if (service == null) {
      return;
    }
    Table table = service.balancer().table();
    MemberReport report =
        new MemberReport(
            members.self(),
            table.serial(),
            service.connections().takePeak(),
            service.balancer().inUse(),
            address(name).orElse(""),
            service.listeners().problem());
    if (table.port() == 0 && report.connections() == 0) {
      services.remove(name);
    }
    reports.accept(name, report);
  }

  private void tick() {
    tickDue = false;
    services.forEach(
        (name, service) -> {
          String problem = service.listeners().problem();
          if (!problem.isEmpty()) {
            listen(service);
          }
          service.connections().tick();
          if (service.connections().isBusy() || !problem.equals(service.listeners().problem())) {
            report(name);
          }
        });
  }

  /** Runs a step on the control thread. Ticks follow only while a service needs them. */
  private void after(Duration delay, Runnable step) {
    Runnable guarded =
        () -> {
          try {
            step.run();
          } catch (RuntimeException e) {
            LOG.warn("updating the ports of services failed", e);
          }
          if (!tickDue && services.values().stream().anyMatch(Service::needsTicks)) {
            tickDue = true;
            after(Duration.ofSeconds(1), this::tick);
          }
        };
    var _ = control.schedule(guarded, delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Closes all ports, waits briefly for open requests, and closes all connections. */
  @Override
  public synchronized void close() {
    control.close();
    services.values().forEach(service -> service.listeners().listenOn(0));
    Deadline deadline = Deadline.after(settings.stopLimit());
    while (services.values().stream().mapToInt(service -> service.connections().stop()).sum() > 0
        && !deadline.isOver()) {
      Deadline.pauseUnlessInterrupted(Duration.ofMillis(5));
    }
    services.values().forEach(service -> service.connections().forEach(ClientConnection::abort));
    local.disconnect(_ -> true);
    addresses.forEach(Listeners::close);
  }
}
