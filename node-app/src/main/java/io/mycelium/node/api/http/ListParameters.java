package io.mycelium.node.api.http;

import io.mycelium.fleet.api.ListQuery;
import java.util.Locale;

/** Reads the query parameters of the list routes. */
public final class ListParameters {
  private ListParameters() {}

  /** The query; refuses an unknown order and a limit out of range. */
  public static ListQuery of(ApiRequest request) {
    String order = request.query("order", "oldest").toLowerCase(Locale.ROOT);
    if (!order.equals("oldest") && !order.equals("newest")) {
      throw new IllegalArgumentException("order is '%s'; use oldest or newest".formatted(order));
    }
    long limit = request.number("limit", 0);
    if (request.query().containsKey("limit") && (limit < 1 || limit > ListQuery.MAX_LIMIT)) {
      throw new IllegalArgumentException(
          "limit %d is not within 1 to %d".formatted(limit, ListQuery.MAX_LIMIT));
    }

    return new ListQuery(
        request.query("state", "").toLowerCase(Locale.ROOT),
        request.query("component", ""),
        request.query("node", ""),
        request.time("since").orElse(null),
        request.time("until").orElse(null),
        order.equals("newest"),
        (int) limit,
        request.query("cursor", ""),
        request.query("search", ""),
        request.who().components());
  }
}
