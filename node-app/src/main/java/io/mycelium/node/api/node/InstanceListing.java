package io.mycelium.node.api.node;

import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.ComponentDescription;
import io.mycelium.api.ComponentId;
import io.mycelium.audit.views.InstanceView;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.node.api.ListFilter;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.Listing;
import io.mycelium.runtime.lifecycle.InstanceId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;

/** Shows the instances, from their entities. */
public record InstanceListing(EntityClient asking, NodeListing nodes) implements Listing {
  @Override
  public List<Resource> list() {
    return descriptions().stream().map(InstanceView::of).toList();
  }

  @Override
  public Optional<Resource> describe(String name) {
    return EntityClient.answer(ask(InstanceId.parse(name)))
        .filter(instance -> instance.state().registered())
        .map(InstanceView::of);
  }

  /** Queries only the instances that match the component and node filters. */
  @Override
  public ListPage page(ResourceKind kind, ListQuery query) {
    List<CompletableFuture<ComponentDescription>> questions =
        nodes.instanceIds().stream()
            .filter(id -> query.node().isEmpty() || id.node().value().equals(query.node()))
            .filter(
                id ->
                    query.component().isEmpty() || id.component().value().equals(query.component()))
            .map(this::ask)
            .toList();
    List<Resource> shown = EntityClient.answered(questions).stream().map(InstanceView::of).toList();
    return ListFilter.page(kind, shown, query);
  }

  /** All instances that answer. */
  public List<ComponentDescription> descriptions() {
    return EntityClient.answered(nodes.instanceIds().stream().map(this::ask).toList());
  }

  /** The instances of one component that answer. */
  public List<ComponentDescription> instancesOf(ComponentId component) {
    return EntityClient.answered(
        nodes.instanceIds().stream()
            .filter(id -> id.component().equals(component))
            .map(this::ask)
            .toList());
  }

  private CompletableFuture<ComponentDescription> ask(InstanceId id) {
    return asking.once(
        ComponentActor.KEY,
        id.toString(),
        (ActorRef<ComponentDescription> replyTo) -> new ComponentCommand.Describe(replyTo));
  }
}
