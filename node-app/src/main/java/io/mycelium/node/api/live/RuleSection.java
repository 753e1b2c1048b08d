package io.mycelium.node.api.live;

import io.mycelium.actors.event.EntityType;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.routes.FleetFile;
import io.mycelium.node.api.service.EntryFields;
import io.mycelium.node.apply.Section;
import io.mycelium.runtime.event.Folding;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The section of the fleet file whose entries are the rules of one type of entity.
 *
 * @param <E> an entry
 * @param <V> an event of an entity
 * @param <S> the state of an entity
 */
interface RuleSection<E extends ApiRecord, V, S extends Folding<V, S>> extends Section<E> {
  /**
   * One export, diff or apply.
   *
   * @param addedWebhooks the webhooks of the same file, which need not exist yet
   * @param services the services of the same file, which may lose host names to each other
   */
  record Request(
      Principal who, EntryFields fields, Set<String> addedWebhooks, Set<String> services) {}

  /** The type of the entities. */
  EntityType<?, V, S> type();

  /** The entries that a file has in this section. */
  Map<String, E> entriesOf(FleetFile file);

  /** The entry of an entity's state, unless it has no rule. */
  Optional<E> entry(S state);
}
