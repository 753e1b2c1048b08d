package io.mycelium.node.api.entity;

import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.node.api.ListFilter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** Lists and describes one kind of resource. Calls block, and may throw their refusals. */
public interface Listing {
  /** All resources of the kind. */
  List<Resource> list();

  /** A page of the resources that pass the query's filters. */
  default ListPage page(ResourceKind kind, ListQuery query) {
    return ListFilter.page(kind, list(), query);
  }

  /** One resource with all its facts. */
  default Optional<Resource> describe(String name) {
    return list().stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /**
   * Asks all open entities of a type at once.
   *
   * @param shown the resource of an answer, unless the entity has none
   * @param silent the resource of an entity that does not answer in time
   */
  static <C, R> List<Resource> ofOpen(
      EntityClient asking,
      EntityTypeKey<C> key,
      Function<ActorRef<R>, C> question,
      Function<R, Optional<Resource>> shown,
      Function<String, Resource> silent) {
    Map<String, CompletableFuture<R>> questions = new LinkedHashMap<>();
    asking.names(key).open().forEach(name -> questions.put(name, asking.once(key, name, question)));
    List<Resource> resources = new ArrayList<>();
    questions.forEach(
        (name, answer) ->
            EntityClient.answer(answer)
                .map(shown)
                .orElseGet(() -> Optional.of(silent.apply(name)))
                .ifPresent(resources::add));
    return resources;
  }
}
