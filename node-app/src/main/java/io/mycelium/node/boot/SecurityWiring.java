package io.mycelium.node.boot;

import io.mycelium.actors.agent.memory.MemoryReading;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.actors.instance.AgentPort;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.ComponentSettings;
import io.mycelium.api.Audit;
import io.mycelium.api.json.Json;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.machine.identity.FleetTokens;
import io.mycelium.node.api.FleetQueries;
import io.mycelium.node.api.actors.PolicyFacts;
import io.mycelium.node.api.http.RefusedLogin;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.security.DeniedSlots;
import io.mycelium.node.security.EngineClient;
import io.mycelium.node.security.EngineLease;
import io.mycelium.node.security.FleetPolicy;
import io.mycelium.node.security.PastTasks;
import io.mycelium.node.security.PolicedSlots;
import io.mycelium.node.security.PolicyVersions;
import io.mycelium.node.security.RecordedSettings;
import io.mycelium.node.security.RefusedLogins;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.plugin.SystemStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the security policy, the lease on its engine, and the record of refused logins. */
final class SecurityWiring {

  private static final Logger LOG = LoggerFactory.getLogger(SecurityWiring.class);
  private static final Duration EVICT_EVERY = Duration.ofSeconds(1);
  private static final int RENEWALS_PER_LEASE = 3;

  private final NodeContext context;
  private final JournalReader journal;
  private final FleetTokens tokens;
  private final Audit audit;
  private final EngineLease lease;
  private final FleetPolicy policy;
  private final PolicyFacts facts;
  private final DeniedSlots denied;
  private final RefusedLogins logins;

  SecurityWiring(NodeContext context, NodeSetup setup, AgentPort agent, ContextWiring ports) {
    this.context = context;
    this.journal = SystemStore.of(context.system()).reader();
    this.tokens = new FleetTokens(setup.keptPort().root());
    // The core's records go into the stream of security-services, which need not be installed.
    this.audit = ports.audit(Protocol.POLICY_ENGINE, context.node(), false);
    this.lease =
        new EngineLease(
            context.entities(),
            context.node(),
            agent::incarnation,
            () -> ports.streams().servesHttp(Protocol.POLICY_ENGINE),
            System::nanoTime);
    this.policy =
        new FleetPolicy(
            who -> ports.store(PolicyVersions.STORE, who),
            new PolicyVersions(journal),
            new EngineClient(ports.streams(), lease),
            this::record);
    this.facts =
        new PolicyFacts(
            context.registry(), context.settings().isolation(), setup.names(), ports::facts);
    this.denied = new DeniedSlots(policy, facts, context.node());
    this.logins =
        new RefusedLogins(
            (type, fields) -> Thread.startVirtualThread(() -> record(type, fields)),
            System::nanoTime);
  }

  /** Starts the timers and the watch on the policy; the shard regions must have started. */
  void start(Supplier<MemoryReading> memory) {
    var _ = policy.watch();
    Duration renewal =
        ComponentSettings.from(context.system().settings().config())
            .leaseTtl()
            .dividedBy(RENEWALS_PER_LEASE);
    context.repeat(renewal, renewal, lease::renew);
    context.repeat(RefusedLogins.INTERVAL, RefusedLogins.INTERVAL, logins::summarize);
    context.repeatBlocking(
        "checking loaded components against the security policy",
        EVICT_EVERY,
        () ->
            denied.evict(
                memory.get().slots(),
                (slot, why) ->
                    context
                        .instances()
                        .tell(
                            slot.component(), new ComponentCommand.Evict(slot.generation(), why))));
  }

  /** Records the settings with which this node has started, in the background. */
  void recordSettings(String name) {
    context
        .blocking()
        .execute(
            () ->
                RecordedSettings.of(context.system().settings().config())
                    .forEach(
                        part -> record("node.settings", Map.of("name", name, "settings", part))));
  }

  /** Stores an event of the core. Blocks; a failure is logged with the event. */
  void record(String type, Map<String, ?> fields) {
    try {
      var _ = audit.append(type, 1, Json.bytes(new TreeMap<>(fields)));
    } catch (UncheckedIOException | IllegalStateException e) {
      LOG.warn("{} {} may not be in the event log: {}", type, fields, e.getMessage());
    }
  }

  FleetPolicy policy() {
    return policy;
  }

  PolicyFacts facts() {
    return facts;
  }

  Slots policed(Slots slots) {
    return new PolicedSlots(slots, policy, facts, context.node(), denied);
  }

  PastTasks pastTasks(FleetQueries queries) {
    return new PastTasks(
        queries, journal, facts, () -> tokens.all().stream().map(ApiToken::principal).toList());
  }

  void refused(RefusedLogin login) {
    logins.add(login);
  }

  /** The route of components, which now loads {@code security-services} when it is called. */
  Route loadingEngine(Route components) {
    return components.with(
        request -> {
          if (request.path("component").equals(Protocol.POLICY_ENGINE.value())) {
            load();
          }
          return components.handler().handle(request);
        });
  }

  private void load() {
    try {
      lease.ensure();
    } catch (IOException e) {
      throw new UnavailableException(
          "%s can't be loaded: %s; 'mycelium release install-bundled %s' publishes it"
              .formatted(Protocol.POLICY_ENGINE, e.getMessage(), Protocol.POLICY_ENGINE),
          e);
    }
  }
}
