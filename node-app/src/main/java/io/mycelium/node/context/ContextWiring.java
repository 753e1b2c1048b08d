package io.mycelium.node.context;

import io.mycelium.actors.spore.CardFacts;
import io.mycelium.api.Audit;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.Steps;
import io.mycelium.distribution.bundle.Extras;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.machine.settings.EndpointSettings;
import io.mycelium.node.api.FleetCommands;
import io.mycelium.node.api.FleetQueries;
import io.mycelium.node.secret.ActiveKey;
import io.mycelium.node.secret.FleetSecrets;
import io.mycelium.node.security.PastTasks;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.JournalReader;
import io.mycelium.runtime.services.PortCalls;
import io.mycelium.runtime.stream.StreamExchange;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Wires the facilities that only a member can run: secrets, endpoints, audit, tasks and updates.
 */
public final class ContextWiring {

  private static final Duration KEYS_EVERY = Duration.ofSeconds(5);

  private final NodeContext context;
  private final JournalReader journal;
  private final StreamExchange streams;
  private final FleetSecrets secrets;
  private final FleetEndpoints endpoints;

  private final CompletableFuture<FleetCommands> commands = new CompletableFuture<>();
  private final CompletableFuture<FleetQueries> queries = new CompletableFuture<>();
  private final CompletableFuture<PastTasks> pastTasks = new CompletableFuture<>();

  private final CompletableFuture<BiFunction<ComponentId, NodeId, Steps>> steps =
      new CompletableFuture<>();

  /** {@code host} is the address on which the endpoints of components listen. */
  public ContextWiring(NodeContext context, MemberChannels channels, InetAddress host) {
    this.context = context;
    this.journal = context.journal();
    this.streams = channels.streams();
    this.secrets =
        new FleetSecrets(
            who -> context.store("secrets", who),
            new ActiveKey(who -> context.store(ActiveKey.STORE, who)),
            channels.keys(),
            new SecureRandom(),
            journal::check);
    this.endpoints =
        new FleetEndpoints(
            context.node(),
            host,
            EndpointSettings.from(context.config()),
            ReservedPorts.of(context).store(),
            node -> context.facts(node).map(CardFacts::host));
  }

  /** Starts the timers and the watch on secrets; the shard regions must have started. */
  public void start(FleetCommands fleet, PastTasks past) {
    pastTasks.complete(past);
    queries.complete(past.queries());
    commands.complete(fleet);
    context.repeat(StreamExchange.SWEEP_EVERY, StreamExchange.SWEEP_EVERY, streams::sweep);
    var _ = secrets.watch(context.blocking());
    context.repeat(KEYS_EVERY, KEYS_EVERY, () -> secrets.fetchMissingKeys(context.blocking()));
  }

  /** Hands over the ports of runs, which are made after the kinds of resource. */
  public void serveSteps(BiFunction<ComponentId, NodeId, Steps> ports) {
    steps.complete(ports);
  }

  /** The ports that this member can also run for a slot on a worker. */
  public Map<Facility, Object> fleetPorts(Manifest manifest, NodeId node) {
    ComponentId component = manifest.component();
    List<String> permissions = manifest.declaration().extras().permissions();
    Map<Facility, Object> ports = new EnumMap<>(Facility.class);
    ports.put(Facility.SECRETS, secrets.port(component));
    ports.put(Facility.ENDPOINTS, endpoints.of(component));
    ports.put(Facility.AUDIT, audit(component, node, permissions.contains(Extras.READ_AUDIT)));
    if (permissions.contains(Extras.SUBMIT_TASKS)) {
      ports.put(Facility.TASKS, new FleetTaskPort(commands::join, context.entities(), component));
    }
    if (manifest.runsSteps()) {
      ports.put(
          Facility.STEPS,
          PortCalls.guarded(Steps.class, () -> steps.join().apply(component, node)));
    }
    if (permissions.contains(Extras.MANAGE_UPDATES)) {
      ports.put(
          Facility.UPDATES,
          new FleetUpdatePort(
              queries::join,
              () -> ComponentVersionRegistry.of(context.registry().log()),
              context.entities(),
              component,
              InstantSource.system()));
    }
    return ports;
  }

  /** The audit stream of a component on a node. */
  public Audit audit(ComponentId component, NodeId node, boolean readsAll) {
    return new FleetAuditPort(
        context.entities(),
        journal,
        component,
        node,
        readsAll,
        cursor -> pastTasks.join().page(cursor));
  }

  /** The secrets of components. */
  public FleetSecrets secrets() {
    return secrets;
  }
}
