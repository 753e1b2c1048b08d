package io.mycelium.node.api.release;

import io.mycelium.api.ComponentId;
import io.mycelium.audit.views.ReleaseView;
import io.mycelium.fleet.api.Resource;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.Listing;
import io.mycelium.node.api.node.NodeListing;
import io.mycelium.node.wiring.NodeContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Shows the components that have releases. */
public record ComponentListing(NodeContext context, EntityClient asking, NodeListing nodes)
    implements Listing {
  @Override
  public List<Resource> list() {
    return list(_ -> true);
  }

  private List<Resource> list(Predicate<ComponentId> wanted) {
    Map<ComponentId, List<String>> placed = new HashMap<>();
    nodes
        .instanceIds()
        .forEach(
            id ->
                placed
                    .computeIfAbsent(id.component(), any -> new ArrayList<>())
                    .add(id.node().value()));
    var log = context.registry().log();
    return log.components().stream()
        .filter(wanted)
        .map(
            component ->
                ReleaseView.component(log, component, placed.getOrDefault(component, List.of())))
        .toList();
  }

  @Override
  public Optional<Resource> describe(String name) {
    // Every run of a program asks for this, and showing a component resolves its dependencies.
    return list(component -> component.value().equals(name)).stream()
        .findFirst()
        .map(this::withSettings)
        .map(new VersionPins(asking)::addTo);
  }

  private Resource withSettings(Resource component) {
    return ReleaseView.withSettings(
        component, context.agent().settings(new ComponentId(component.name())));
  }
}
