package io.mycelium.node.api.service;

import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.service.Replica;
import io.mycelium.actors.service.ServiceCommand;
import io.mycelium.actors.service.ServiceName;
import io.mycelium.actors.service.ServiceReply;
import io.mycelium.actors.service.ServiceRule;
import io.mycelium.api.TaskId;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.distribution.extension.JsonFields;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.ServicesApi.ListedReplicaFacts;
import io.mycelium.fleet.routes.ServicesApi.ReplicaFacts;
import io.mycelium.fleet.routes.ServicesApi.ServiceFacts;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.Listing;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists and describes services. Calls block, and may throw {@link UnavailableException}. */
public record ServiceQueries(EntityClient asking) implements Listing {
  public List<String> names() {
    return asking.names(ServiceCommand.KEY).open();
  }

  /** All services; fails if one does not answer. */
  Stream<ServiceReply.Description> all() {
    return names().stream().flatMap(name -> find(asking, name).stream());
  }

  /** A service that is not being removed. */
  public Optional<ServiceRule> rule(String name) {
    return find(asking, name)
        .filter(each -> each.status() != ServiceReply.Status.REMOVING)
        .map(ServiceReply.Description::rule);
  }

  @Override
  public List<Resource> list() {
    return Listing.<ServiceCommand, ServiceReply>ofOpen(
        asking,
        ServiceCommand.KEY,
        ServiceCommand.Describe::new,
        reply -> described(reply).map(ServiceQueries::shown),
        ServiceQueries::silent);
  }

  @Override
  public Optional<Resource> describe(String name) {
    return find(asking, new ServiceName(name).value()).map(ServiceQueries::shown);
  }

  static Optional<ServiceReply.Description> find(EntityClient asking, String name) {
    return described(asking.untilAnswered(ServiceCommand.KEY, name, ServiceCommand.Describe::new));
  }

  private static Optional<ServiceReply.Description> described(ServiceReply reply) {
    return reply instanceof ServiceReply.Description service
        ? Optional.of(service)
        : Optional.empty();
  }

  static Resource shown(ServiceReply.Description service) {
    ResidentRule tasks = service.rule().tasks();
    List<ReplicaFacts> endpoints = replicas(service, true);
    return Resource.of(
        service.name(),
        new ServiceFacts(
            service.name(),
            tasks.component().value(),
            service.rule().port(),
            service.rule().scaling().replicas(),
            JsonFields.spelled(service.status()),
            endpoints.size(),
            service.wanted(),
            endpoints.stream()
                .map(ReplicaFacts::version)
                .distinct()
                .collect(Collectors.joining(",")),
            service.reason(),
            tasks.range().toString(),
            tasks.work().operation(),
            tasks.selector().toString(),
            service.connections(),
            service.addresses(),
            endpoints,
            replicas(service, false),
            service.rule().hosts()));
  }

  /** The present and the stopped replicas, oldest first; {@code tasks} knows when they ended. */
  static List<Resource> listed(
      ServiceReply.Description service, Function<String, Optional<TaskLine>> tasks) {
    Map<Long, Resource> replicas = new TreeMap<>();
    for (Replica each : service.replicas()) {
      String state =
          each.stage() == Replica.Stage.STOPPING
              ? ListedReplicaFacts.STOPPED
              : JsonFields.spelled(each.stage());
      replicas.put(each.number(), listed(each, state, null));
    }
    for (Replica.Stopped each : service.stopped()) {
      TaskId task = each.replica().task();
      Instant ended =
          tasks
              .apply(task.value())
              .filter(TaskLine::hasEnded)
              .map(line -> Instant.ofEpochMilli(line.changedMs()))
              .orElse(null);
      String state = each.failed() ? ListedReplicaFacts.FAILED : ListedReplicaFacts.STOPPED;
      replicas.put(each.replica().number(), listed(each.replica(), state, ended));
    }
    return List.copyOf(replicas.values());
  }

  private static Resource listed(Replica replica, String state, @Nullable Instant ended) {
    String task = replica.task().value();
    return Resource.of(
        task,
        new ListedReplicaFacts(
            task,
            replica.node().value(),
            replica.revision().version().toString(),
            state,
            replica.reason(),
            ended));
  }

  private static List<ReplicaFacts> replicas(ServiceReply.Description service, boolean healthy) {
    return service.replicas().stream()
        .filter(each -> (each.stage() == Replica.Stage.HEALTHY) == healthy)
        .map(
            each ->
                new ReplicaFacts(
                    each.task().value(),
                    each.node().value(),
                    each.zone(),
                    each.port(),
                    each.revision().version().toString(),
                    JsonFields.spelled(each.stage()),
                    each.reason()))
        .toList();
  }

  private static Resource silent(String name) {
    String reason = "its entity did not answer; ask again";
    return Resource.of(
        name,
        new ServiceFacts(
            name, "", 0, "", "unknown", 0, 0, "", reason, "", "", "", 0, List.of(), List.of(),
            List.of(), List.of()));
  }
}
