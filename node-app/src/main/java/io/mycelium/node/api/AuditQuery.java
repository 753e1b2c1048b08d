package io.mycelium.node.api;

import java.time.Instant;
import java.util.List;

/** A question about the past. A name may be cut to a unique prefix. */
public sealed interface AuditQuery {
  /** The kinds whose past states are in the event log. */
  List<ResourceKind> KINDS =
      List.of(
          ResourceKind.NODES, ResourceKind.INSTANCES, ResourceKind.TASKS, ResourceKind.RELEASES);

  /**
   * The state at a time.
   *
   * @param name one resource of the only kind; empty for all
   */
  record At(Instant time, List<ResourceKind> kinds, String name) implements AuditQuery {
    /** Refuses a name without a kind. */
    public At {
      kinds = List.copyOf(kinds);
      if (!name.isEmpty() && kinds.size() != 1) {
        throw new IllegalArgumentException("the name '%s' needs a kind".formatted(name));
      }
    }
  }

  /** The kind with this name, or all kinds for an empty one. */
  static List<ResourceKind> kinds(String name) {
    if (name.isEmpty()) {
      return KINDS;
    }
    return ResourceKind.named(name)
        .filter(KINDS::contains)
        .map(List::of)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "kind '%s' is none of nodes, instances, tasks, releases".formatted(name)));
  }
}
