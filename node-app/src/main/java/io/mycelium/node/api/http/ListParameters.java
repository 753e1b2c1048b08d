package io.mycelium.node.api.http;

import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Times;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads the query parameters of the list routes. */
final class ListParameters {
  private ListParameters() {}

  static ListQuery of(ApiRequest request) {
    String order = request.query("order", "oldest").toLowerCase(Locale.ROOT);
    if (!order.equals("oldest") && !order.equals("newest")) {
      throw new IllegalArgumentException("order is '%s'; use oldest or newest".formatted(order));
    }
    long limit = request.number("limit", 0);
    if (request.query().containsKey("limit") && (limit < 1 || limit > ListQuery.MAX_LIMIT)) {
      throw new IllegalArgumentException(
          "limit %d is not within 1 to %d".formatted(limit, ListQuery.MAX_LIMIT));
    }
    Instant now = InstantSource.system().instant();
    return new ListQuery(
        request.query("state", "").toLowerCase(Locale.ROOT),
        request.query("component", ""),
        request.query("node", ""),
        time(request.query("since", ""), now),
        time(request.query("until", ""), now),
        order.equals("newest"),
        (int) limit,
        request.query("cursor", ""),
        request.query("search", ""));
  }

  private static @Nullable Instant time(String text, Instant now) {
    return text.isEmpty() ? null : Times.parse(text, now, ZoneId.systemDefault());
  }
}
