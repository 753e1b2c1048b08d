package io.mycelium.node.api.service;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.HybridClock;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.service.Scaling;
import io.mycelium.actors.service.ServiceCommand;
import io.mycelium.actors.service.ServiceName;
import io.mycelium.actors.service.ServiceReply;
import io.mycelium.actors.service.ServiceRule;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.Version;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.fleet.routes.FleetFile.ServiceEntry;
import io.mycelium.fleet.routes.FleetFileApi;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.KindRefusals;
import io.mycelium.node.api.task.TaskBoard;
import io.mycelium.node.wiring.NodeContext;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Adds, operates and removes services. Calls block, and throw their refusals. */
public final class ServiceOrders {
  public static final int MAX_SERVICES = FleetFileApi.MAX_SERVICES;

  private final EntityClient asking;
  private final ServiceQueries services;
  private final TaskBoard tasks;
  private final RuleChecks checks;
  private final IntFunction<Optional<String>> whyTaken;
  private final Function<String, KeyValueStore> locks;
  private final InstantSource clock;

  public ServiceOrders(
      NodeContext context,
      TaskBoard tasks,
      RuleChecks checks,
      IntFunction<Optional<String>> whyTaken) {
    this.asking = new EntityClient(context.entities(), context.journal());
    this.services = new ServiceQueries(asking);
    this.tasks = tasks;
    this.checks = checks;
    this.whyTaken = whyTaken;
    this.locks = who -> context.store("host-names", who);
    this.clock = HybridClock.of(context.system());
  }

  /** The rule of a request or a file; throws {@link IllegalArgumentException} if it is invalid. */
  public static ServiceRule rule(ServiceEntry entry, EntryFields fields) {
    return new ServiceRule(
        ResidentOrders.rule(
            "service",
            fields.template(entry, List.of()).submission("service"),
            fields.selector(entry.on()),
            1),
        Scaling.parse(entry.replicas(), entry.connections(), Durations.parse(entry.idle())),
        entry.port(),
        Durations.parse(entry.drainTimeout()),
        entry.hosts());
  }

  /** Checks and sets a rule. Synchronized, so that two requests to a node can't get one port. */
  public synchronized Resource add(
      ServiceName name, ServiceRule rule, boolean replace, Principal who) {
    checks.check(name, rule, who);
    checkPort(rule.port(), Set.of(name.value()));
    return set(name, rule, replace, Set.of(), who);
  }

  /** Refuses a port of another program, or of a service other than those that are rearranged. */
  public void checkPort(int port, Set<String> rearranged) {
    List<ServiceReply.Description> owners =
        services.all().filter(each -> each.rule().port() == port).toList();
    Optional<String> problem =
        owners.isEmpty()
            ? whyTaken.apply(port)
            : owners.stream()
                .filter(
                    each ->
                        each.status() != ServiceReply.Status.REMOVING
                            && !rearranged.contains(each.name()))
                .findFirst()
                .map(
                    owner ->
                        "port %d belongs to service '%s'; choose another port, or remove that service"
                            .formatted(port, owner.name()));
    if (problem.isPresent()) {
      throw new ApiException(ApiError.CONFLICT, problem.get());
    }
  }

  /** The rules of the other services that have one of this rule's host names. */
  private Map<String, ServiceRule> rivals(ServiceName name, ServiceRule rule) {
    return services
        .all()
        .filter(
            each ->
                each.status() != ServiceReply.Status.REMOVING && !each.name().equals(name.value()))
        .filter(each -> !Collections.disjoint(each.rule().hosts(), rule.hosts()))
        .collect(Collectors.toMap(ServiceReply.Description::name, ServiceReply.Description::rule));
  }

  /**
   * Sets a rule that has passed {@link RuleChecks} and {@link #checkPort}.
   *
   * @param yielding the services from which it may take host names
   */
  public Resource set(
      ServiceName name, ServiceRule rule, boolean replace, Set<String> yielding, Principal who) {
    KindRefusals.requireRoom(ResourceKind.SERVICES, services.names(), name.value(), MAX_SERVICES);
    if (rule.hosts().isEmpty()) {
      return store(name, rule, replace, who);
    }
    return new HostNameLock(locks.apply(who.name()), clock, HostNameLock.WAIT_LIMIT)
        .holding(() -> freeHosts(name, rule, yielding, who), () -> store(name, rule, replace, who));
  }

  private void freeHosts(ServiceName name, ServiceRule rule, Set<String> yielding, Principal who) {
    yielded(rule, rivals(name, rule), yielding)
        .forEach(
            (rival, rest) -> {
              var _ = store(new ServiceName(rival), rest, true, who);
            });
  }

  /** The rivals' rules without this rule's host names; refuses a rival that may not yield. */
  public static Map<String, ServiceRule> yielded(
      ServiceRule rule, Map<String, ServiceRule> rivals, Set<String> yielding) {
    Map<String, ServiceRule> rest = new TreeMap<>();
    rivals.forEach(
        (rival, its) -> {
          if (!yielding.contains(rival)) {
            throw new ApiException(
                ApiError.CONFLICT,
                "host name %s belongs to service '%s'; choose another, or replace that service's rule by one without it"
                    .formatted(
                        its.hosts().stream()
                            .filter(rule.hosts()::contains)
                            .findFirst()
                            .orElseThrow(),
                        rival));
          }
          List<String> kept =
              its.hosts().stream().filter(host -> !rule.hosts().contains(host)).toList();
          rest.put(rival, its.withHosts(kept));
        });
    return rest;
  }

  private Resource store(ServiceName name, ServiceRule rule, boolean replace, Principal who) {
    Cause cause = cause(who, "add-service");
    return order(name, replyTo -> new ServiceCommand.Add(rule, replace, cause, replyTo));
  }

  /** Begins to replace all replicas of a service. */
  public Resource restart(ServiceName name, Principal who) {
    checks.checkAllowed(TaskOrigin.Replica.idOf(name.value()), described(name).rule().tasks(), who);
    Cause cause = cause(who, "restart-service");
    return order(name, replyTo -> new ServiceCommand.Restart(cause, replyTo));
  }

  /** Begins to return to a version that the service has run; null for the one before. */
  public Resource rollBack(ServiceName name, @Nullable Version version, Principal who) {
    ServiceReply reply =
        asking.untilAnswered(
            ServiceCommand.KEY,
            name.value(),
            replyTo -> new ServiceCommand.FindEarlier(version, replyTo));
    if (!(reply instanceof ServiceReply.Earlier(var earlier))) {
      throw refusal(name, reply);
    }
    checks.checkAllowed(
        TaskOrigin.Replica.idOf(name.value()), earlier.onNodesOf(earlier.tasks()), who);
    Cause cause = cause(who, "roll-back-service");
    return order(name, replyTo -> new ServiceCommand.RollBack(earlier.revision(), cause, replyTo));
  }

  /** Ends the rollback of a service. */
  public Resource update(ServiceName name, Principal who) {
    checks.check(name, described(name).rule(), who);
    Cause cause = cause(who, "update-service");
    return order(name, replyTo -> new ServiceCommand.Update(cause, replyTo));
  }

  /** The present replicas of a service, and the last that have stopped. */
  public List<Resource> replicas(ServiceName name) {
    return ServiceQueries.listed(described(name), tasks::read);
  }

  /** Begins to remove a service. */
  public Resource remove(ServiceName name, Principal who) {
    Cause cause = cause(who, "remove-service");
    return order(name, replyTo -> new ServiceCommand.Remove(cause, replyTo));
  }

  private static Cause cause(Principal who, String command) {
    return new Cause(who.name(), command, null, UUID.randomUUID().toString());
  }

  private Resource order(
      ServiceName name, Function<ActorRef<ServiceReply>, ServiceCommand> command) {
    return ServiceQueries.shown(
        described(name, asking.order(ServiceCommand.KEY, name.value(), command)));
  }

  private ServiceReply.Description described(ServiceName name) {
    return described(
        name, asking.untilAnswered(ServiceCommand.KEY, name.value(), ServiceCommand.Describe::new));
  }

  private static ServiceReply.Description described(ServiceName name, ServiceReply reply) {
    if (reply instanceof ServiceReply.Description service) {
      return service;
    }
    throw refusal(name, reply);
  }

  private static ApiException refusal(ServiceName name, ServiceReply reply) {
    return switch (reply) {
      case ServiceReply.Unknown() -> KindRefusals.missing(ResourceKind.SERVICES, name);
      case ServiceReply.OtherRule() ->
          new ApiException(
              ApiError.CONFLICT,
              "service '%s' exists with another rule; give --replace, or choose another name"
                  .formatted(name));
      case ServiceReply.Refused(String reason) ->
          new ApiException(
              ApiError.CONFLICT, "service '%s' stays as it is: %s".formatted(name, reason));
      case ServiceReply.Description _, ServiceReply.Earlier _ ->
          throw new IllegalStateException("service '%s' answered another question".formatted(name));
    };
  }
}
