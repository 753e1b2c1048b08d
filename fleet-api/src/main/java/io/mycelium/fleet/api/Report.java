package io.mycelium.fleet.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;

/**
 * A list of resources with overall facts, as one node reports it.
 *
 * @param facts the facts of the whole list
 * @param next as in {@link ListPage}
 */
public record Report(
    Map<String, Object> facts,
    List<Resource> items,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String next) {
  /** Copies the list. */
  public Report {
    items = List.copyOf(items);
  }

  /** A report without pages. */
  public Report(Map<String, Object> facts, List<Resource> items) {
    this(facts, items, "");
  }
}
