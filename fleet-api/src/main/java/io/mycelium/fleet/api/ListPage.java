package io.mycelium.fleet.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/**
 * A part of a list.
 *
 * @param next the cursor of the following page; empty, and left out of JSON, on the last one
 */
public record ListPage(
    List<Resource> items, @JsonInclude(JsonInclude.Include.NON_EMPTY) String next) {
  /** Copies the items. */
  public ListPage {
    items = List.copyOf(items);
  }

  /** A whole list. */
  public static ListPage of(List<Resource> items) {
    return new ListPage(items, "");
  }
}
