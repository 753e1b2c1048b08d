package io.mycelium.fleet.api;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Selects a page of a list. Empty text and null filter nothing.
 *
 * @param state the state as the list shows it, in lower case
 * @param node a node id
 * @param since the earliest time, included
 * @param until the latest time, excluded
 * @param newestFirst whether the order is reversed
 * @param limit the most items of a page; 0 for a list without pages
 * @param cursor {@link ListPage#next} of the page before
 * @param search a part of the name, in any case
 * @param within the patterns of the only components that the caller may see; none for all
 */
public record ListQuery(
    String state,
    String component,
    String node,
    @Nullable Instant since,
    @Nullable Instant until,
    boolean newestFirst,
    int limit,
    String cursor,
    String search,
    List<String> within) {
  /** The most items of a page. */
  public static final int MAX_LIMIT = 10_000;

  /** The whole list. */
  public static final ListQuery ALL = new ListQuery("", "", "", null, null, false, 0, "");

  /** Refuses a limit out of range and times in the wrong order. */
  public ListQuery {
    if (limit < 0 || limit > MAX_LIMIT) {
      throw new IllegalArgumentException(
          "limit %d is not within 1 to %d".formatted(limit, MAX_LIMIT));
    }
    if (since != null && until != null && since.isAfter(until)) {
      throw new IllegalArgumentException(
          "since (%s) is after until (%s); swap them".formatted(since, until));
    }
    search = search.strip().toLowerCase(Locale.ROOT);
  }

  /** A query of a caller without limits. */
  public ListQuery(
      String state,
      String component,
      String node,
      @Nullable Instant since,
      @Nullable Instant until,
      boolean newestFirst,
      int limit,
      String cursor,
      String search) {
    this(state, component, node, since, until, newestFirst, limit, cursor, search, List.of());
  }

  /** Whether the caller may see the work of a component. */
  public boolean sees(String other) {
    return ComponentPatterns.allow(within, other);
  }

  /** A query without a search. */
  public ListQuery(
      String state,
      String component,
      String node,
      @Nullable Instant since,
      @Nullable Instant until,
      boolean newestFirst,
      int limit,
      String cursor) {
    this(state, component, node, since, until, newestFirst, limit, cursor, "");
  }

  /** The same with another size of its page. */
  public ListQuery withLimit(int other) {
    return new ListQuery(
        state, component, node, since, until, newestFirst, other, cursor, search, within);
  }

  /** Whether a name passes the search. */
  public boolean finds(String name) {
    return search.isEmpty() || name.toLowerCase(Locale.ROOT).contains(search);
  }

  /** Whether a time passes the filter. */
  public boolean covers(Instant time) {
    return (since == null || !time.isBefore(since)) && (until == null || time.isBefore(until));
  }
}
