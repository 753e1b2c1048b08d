package io.mycelium.node.address;

import io.mycelium.actors.service.ServiceName;
import io.mycelium.actors.service.ServiceRouting.Endpoint;
import io.mycelium.actors.service.ServiceRouting.Table;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.routes.DiscoveryApi;
import io.mycelium.fleet.routes.DiscoveryApi.TargetGroup;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.node.api.http.Route;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Answers the HTTP service discovery of Prometheus from the member's tables, without the journal.
 *
 * @param hosts the address of a node's machine, if the node is known
 */
public record PrometheusTargets(
    Supplier<List<Table>> tables,
    Function<NodeId, Optional<String>> hosts,
    Supplier<NodeNames> names) {
  private static final String LABEL = "__meta_mycelium_";

  /**
   * The route. An unknown service has no targets: after an error Prometheus would keep the old
   * ones.
   */
  public Route route() {
    return Route.of(DiscoveryApi.LIST_TARGETS, request -> of(request.query("service", "")));
  }

  private TargetGroup[] of(String service) {
    String wanted = service.isEmpty() ? "" : new ServiceName(service).value();
    NodeNames known = names.get();
    return tables.get().stream()
        .filter(table -> wanted.isEmpty() || table.service().equals(wanted))
        .flatMap(
            table ->
                table.endpoints().stream()
                    .flatMap(each -> group(table.service(), each, known).stream()))
        .toArray(TargetGroup[]::new);
  }

  private Optional<TargetGroup> group(String service, Endpoint replica, NodeNames known) {
    String node = replica.node().value();
    Map<String, String> labels =
        Map.of(
            LABEL + "service", service,
            LABEL + "task", replica.task().value(),
            LABEL + "node", known.nameOfId().getOrDefault(node, node),
            LABEL + "zone", replica.zone(),
            LABEL + "version", replica.version().toString());
    return hosts
        .apply(replica.node())
        .map(
            host ->
                new TargetGroup(
                    List.of(NodeAddress.bracketed(host) + ":" + replica.port()), labels));
  }
}
