package io.mycelium.node.security;

import io.mycelium.api.Audit;
import io.mycelium.api.json.Json;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.machine.identity.FleetTokens;
import io.mycelium.node.api.FleetQueries;
import io.mycelium.node.api.http.ComponentRoutes;
import io.mycelium.node.api.http.RefusedLogin;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.task.PolicyFacts;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.stream.StreamExchange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the security policy, the lease on its engine, and the record of refused logins. */
public final class SecurityWiring {

  private static final Logger LOG = LoggerFactory.getLogger(SecurityWiring.class);

  private final NodeContext context;

  private final Audit audit;
  private final EngineLease lease;
  private final FleetPolicy policy;
  private final StreamExchange streams;
  private final RefusedLogins logins;

  /** The core's records go into {@code audit}, the stream of {@code security-services}. */
  public SecurityWiring(NodeContext context, StreamExchange streams, Audit audit) {
    this.context = context;
    this.streams = streams;
    this.audit = audit;
    this.lease =
        new EngineLease(
            context.entities(),
            context.node(),
            context.agent()::incarnation,
            () -> streams.servesHttp(Protocol.POLICY_ENGINE),
            System::nanoTime);
    this.policy =
        new FleetPolicy(
            who -> context.store(PolicyVersions.STORE, who),
            new PolicyVersions(context.journal()),
            new EngineClient(streams, lease),
            this::record);

    this.logins =
        new RefusedLogins(
            (type, fields) -> Thread.startVirtualThread(() -> record(type, fields)),
            System::nanoTime);
  }

  /** Starts the timers and the watch on the policy; the shard regions must have started. */
  public void start() {
    var _ = policy.watch();
    Duration renewal = context.leaseRenewal();
    context.repeat(renewal, renewal, lease::renew);
    context.repeat(RefusedLogins.INTERVAL, RefusedLogins.INTERVAL, logins::summarize);
  }

  /** Records the settings with which this node has started, in the background. */
  public void recordSettings() {
    String name = context.self().name();
    context
        .blocking()
        .execute(
            () ->
                RecordedSettings.of(context.config())
                    .forEach(
                        part -> record("node.settings", Map.of("name", name, "settings", part))));
  }

  /** Stores an event of the core. Blocks; a failure is logged with the event. */
  public void record(String type, Map<String, ?> fields) {
    try {
      var _ = audit.append(type, 1, Json.bytes(new TreeMap<>(fields)));
    } catch (UncheckedIOException | IllegalStateException e) {
      LOG.warn("{} {} may not be in the event log: {}", type, fields, e.getMessage());
    }
  }

  /** The fleet's security policy. */
  public FleetPolicy policy() {
    return policy;
  }

  /** Describes past tasks, for the trial of a policy. */
  public PastTasks pastTasks(FleetQueries queries) {
    FleetTokens tokens = new FleetTokens(context.self().directory().root());
    return new PastTasks(
        queries,
        context.journal(),
        PolicyFacts.of(context),
        () -> tokens.all().stream().map(ApiToken::principal).toList());
  }

  /** Counts a refused login. */
  public void refused(RefusedLogin login) {
    logins.add(login);
  }

  /** The route of components, which loads {@code security-services} when it is called. */
  public Route componentRoute() {
    Route components = ComponentRoutes.over(streams);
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
