package io.mycelium.fleet.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/**
 * A page of events or of log lines.
 *
 * @param items the events or lines, oldest first
 * @param next the index to ask after for the next page
 * @param ended whether nothing more will come
 * @param more whether a log has further lines already; left out of JSON if false
 */
public record FeedPage(
    List<Resource> items,
    long next,
    boolean ended,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean more) {
  /** Copies the items. */
  public FeedPage {
    items = List.copyOf(items);
  }

  /** A page with all items that exist so far. */
  public FeedPage(List<Resource> items, long next, boolean ended) {
    this(items, next, ended, false);
  }
}
