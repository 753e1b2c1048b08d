package io.mycelium.node.address;

import io.mycelium.actors.service.ServiceReply;
import io.mycelium.actors.service.ServiceRouting.Table;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.persistence.JournalUnavailableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lists the host names for a reverse proxy, which drops every route that an answer lacks. So a
 * member answers only once it has the tables of all services with host names, and from then on
 * needs neither the journal nor the entities. Calls block.
 */
final class ProxyRoutes {
  /** A service with host names, and HOST:PORT of the members that should get its requests. */
  record Backend(String service, List<String> hosts, List<String> addresses) {}

  /**
   * The sources of the routes.
   *
   * @param ownAddress the address at which this member listens for a service
   * @param services reads the names of all services from the journal
   * @param describe asks a service's entity, and fails within seconds if that is silent
   */
  record Ports(
      Supplier<List<Table>> tables,
      Function<String, Optional<String>> ownAddress,
      Supplier<List<String>> services,
      Function<String, CompletionStage<ServiceReply>> describe) {}

  private final Ports ports;
  private volatile boolean complete;
  private volatile Map<String, List<String>> lastAddresses = Map.of();

  ProxyRoutes(Ports ports) {
    this.ports = ports;
  }

  /** The services with host names on whose port a member listens. */
  List<Backend> backends() {
    if (!complete) {
      requireAllTables();
      complete = true;
    }
    List<Table> tables = ports.tables().get().stream().filter(is -> !is.hosts().isEmpty()).toList();
    Map<String, CompletableFuture<Optional<ServiceReply>>> replies =
        ask(tables.stream().map(Table::service).toList());
    Map<String, List<String>> found = new HashMap<>();
    List<Backend> backends = new ArrayList<>();
    for (Table table : tables) {
      List<String> addresses =
          addresses(table, Objects.requireNonNull(replies.get(table.service())).join());
      if (!addresses.isEmpty()) {
        found.put(table.service(), addresses);
        backends.add(new Backend(table.service(), table.hosts(), addresses));
      }
    }
    lastAddresses = found;
    return backends;
  }

  /** An entity that has just moved knows no address yet, and one that moves does not answer. */
  private List<String> addresses(Table table, Optional<ServiceReply> reply) {
    List<List<String>> choices = new ArrayList<>();
    if (reply.orElse(null) instanceof ServiceReply.Description service) {
      choices.add(service.undrained());
      choices.add(service.addresses());
    }
    choices.add(lastAddresses.getOrDefault(table.service(), List.of()));
    choices.add(ports.ownAddress().apply(table.service()).stream().toList());
    return choices.stream()
        .map(all -> all.stream().filter(each -> each.endsWith(":" + table.port())).toList())
        .filter(all -> !all.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  private void requireAllTables() {
    List<String> missing;
    try {
      missing = new ArrayList<>(ports.services().get());
    } catch (JournalUnavailableException e) {
      throw incomplete("the journal can't be reached: " + e.getMessage());
    }
    ports.tables().get().forEach(table -> missing.remove(table.service()));
    ask(missing)
        .forEach(
            (name, reply) -> {
              if (reply.join().map(ProxyRoutes::hasRoutes).orElse(true)) {
                throw incomplete("it has not heard from service '%s'".formatted(name));
              }
            });
  }

  private static boolean hasRoutes(ServiceReply reply) {
    return reply instanceof ServiceReply.Description service
        && service.status() != ServiceReply.Status.REMOVING
        && !service.rule().hosts().isEmpty();
  }

  private Map<String, CompletableFuture<Optional<ServiceReply>>> ask(List<String> services) {
    Map<String, CompletableFuture<Optional<ServiceReply>>> replies = new HashMap<>();
    for (String name : services) {
      replies.put(
          name,
          ports
              .describe()
              .apply(name)
              .handle((reply, _) -> Optional.ofNullable(reply))
              .toCompletableFuture());
    }
    return replies;
  }

  private static ApiException incomplete(String why) {
    return new ApiException(
        ApiError.UNAVAILABLE,
        "this member may not know all routes yet, because %s; ask again, or ask another member"
            .formatted(why));
  }
}
