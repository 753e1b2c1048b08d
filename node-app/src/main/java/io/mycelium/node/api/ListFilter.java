package io.mycelium.node.api;

import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** Filters and pages a list by the facts of its items. */
public final class ListFilter {
  private static final String STATE = "state";
  private static final String COMPONENT = "component";
  private static final String NODE = "node";
  private static final String EARLIER_NODES = "earlier-nodes";
  private static final String TIME = "time";

  private ListFilter() {}

  /** The page of a whole list. Its cursor is the name of its last item. */
  public static ListPage page(ResourceKind kind, List<Resource> all, ListQuery query) {
    return page(kind, all, Resource::name, item -> item, query);
  }

  /** The same for items that are costly to show; only those up to the end of the page are. */
  public static <T> ListPage page(
      ResourceKind kind,
      List<T> all,
      Function<T, String> name,
      Function<T, Resource> shown,
      ListQuery query) {
    Map<String, String> facts = kind.filters();
    require(kind, STATE, !query.state().isEmpty());
    require(kind, COMPONENT, !query.component().isEmpty());
    require(kind, NODE, !query.node().isEmpty());
    require(kind, TIME, isTimed(query));
    List<T> ordered = query.newestFirst() ? all.reversed() : all;
    int start = 0;
    if (!query.cursor().isEmpty()) {
      start = ordered.stream().map(name).toList().indexOf(query.cursor()) + 1;
      if (start == 0) {
        throw new IllegalArgumentException(
            "cursor '%s' is not in the list of %s; start again without a cursor"
                .formatted(query.cursor(), kind.path()));
      }
    }
    List<Resource> rest =
        ordered.stream()
            .skip(start)
            .filter(item -> query.finds(name.apply(item)))
            .map(shown)
            // The caller has chosen the problems, of which some concern no component.
            .filter(item -> kind == ResourceKind.PROBLEMS || isVisible(item, facts, query))
            .filter(item -> passes(item, facts, query))
            .limit(query.limit() == 0 ? Long.MAX_VALUE : query.limit() + 1L)
            .toList();
    if (query.limit() == 0 || rest.size() <= query.limit()) {
      return new ListPage(rest, "");
    }
    return new ListPage(rest.subList(0, query.limit()), rest.get(query.limit() - 1).name());
  }

  private static boolean isTimed(ListQuery query) {
    return query.since() != null || query.until() != null;
  }

  private static void require(ResourceKind kind, String filter, boolean given) {
    Set<String> known = new TreeSet<>(kind.filters().keySet());
    if (given && !known.contains(filter)) {
      throw new IllegalArgumentException(
          "%s can't be filtered by %s; their filters: %s"
              .formatted(kind.path(), filter, known.isEmpty() ? "none" : String.join(", ", known)));
    }
  }

  private static boolean isVisible(Resource item, Map<String, String> facts, ListQuery query) {
    return !COMPONENT.equals(facts.get(COMPONENT)) || query.sees(item.text(COMPONENT));
  }

  private static boolean passes(Resource item, Map<String, String> facts, ListQuery query) {
    String time = item.text(facts.getOrDefault(TIME, TIME));
    return has(item, facts.getOrDefault(STATE, STATE), query.state())
        && has(item, facts.getOrDefault(COMPONENT, COMPONENT), query.component())
        && (has(item, facts.getOrDefault(NODE, NODE), query.node())
            || (query.state().isEmpty() && has(item, EARLIER_NODES, query.node())))
        && (!isTimed(query) || (!time.isEmpty() && query.covers(Instant.parse(time))));
  }

  private static boolean has(Resource item, String fact, String wanted) {
    return wanted.isEmpty()
        || (item.facts().get(fact) instanceof List<?> values
            ? values.contains(wanted)
            : item.text(fact).equals(wanted));
  }
}
