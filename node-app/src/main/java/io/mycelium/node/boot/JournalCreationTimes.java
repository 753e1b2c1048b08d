package io.mycelium.node.boot;

import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.node.api.http.NamedNodeRoutes;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.StoredRow;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the creation time of a node or an instance from its first event, which never changes. */
final class JournalCreationTimes implements NamedNodeRoutes.CreationTimes {
  private static final Logger LOG = LoggerFactory.getLogger(JournalCreationTimes.class);

  /** The most times that are kept beyond those of one list, since nodes come and go. */
  private static final int MAX_UNLISTED = 4_096;

  private final JournalReader journal;

  /** The times that were read for each kind. */
  private final Map<ResourceKind, Map<String, Instant>> read = new ConcurrentHashMap<>();

  JournalCreationTimes(JournalReader journal) {
    this.journal = journal;
  }

  @Override
  public Map<String, Instant> of(ResourceKind kind, List<String> names) {
    String type = kind == ResourceKind.NODES ? NodeActor.KEY.name() : ComponentActor.KEY.name();
    Map<String, Instant> known = new HashMap<>(read.getOrDefault(kind, Map.of()));
    if (known.size() > names.size() + MAX_UNLISTED) {
      known.keySet().retainAll(Set.copyOf(names));
    }
    try {
      for (String name : names) {
        if (!known.containsKey(name)) {
          journal.events(type + "|" + name, 1, Long.MAX_VALUE, 1).stream()
              .filter(StoredRow::isSealed)
              .forEach(first -> known.put(name, first.envelope().time().wall()));
        }
      }
    } catch (JournalUnavailableException e) {
      LOG.debug("listed {} without creation times", kind, e);
    }
    read.put(kind, known);
    return known;
  }
}
