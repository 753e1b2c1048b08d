package io.mycelium.node.api.http;

import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.EventFilter;
import io.mycelium.fleet.api.EventQuery;
import io.mycelium.fleet.api.FeedPage;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.fleet.api.Resource;
import io.mycelium.node.api.EventFeed;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Events and task logs: as one page of JSON, or followed as server-sent events. */
final class FeedRoutes {
  /** How long a stream is silent before a heartbeat; shorter than the server's idle limit. */
  static final Duration HEARTBEAT = Duration.ofSeconds(5);

  private static final int PAGE = 200;

  private final EventFeed story;

  FeedRoutes(EventFeed story) {
    this.story = story;
  }

  ApiResponse events(ApiRequest request) {
    String prefix = request.query("id", "");
    EventFilter filter = filterOf(request);
    EventQuery first =
        new EventQuery(
            request.number("after", 0), prefix, Math.toIntExact(request.number("limit", PAGE)));
    if (!request.streaming()) {
      return ApiResponse.ok(filter.apply(story.events(first, Duration.ZERO)));
    }
    Pages pages =
        after ->
            filter.apply(story.events(new EventQuery(after, prefix, first.limit()), HEARTBEAT));
    return new ApiResponse.Stream(sink -> follow(sink, "event", pages.after(first.after()), pages));
  }

  static EventFilter filterOf(ApiRequest request) {
    return new EventFilter(
        request.query("search", ""),
        request.query("type", ""),
        request.query("principal", ""),
        request.query("node", ""),
        request.time("since").orElse(null),
        request.time("until").orElse(null));
  }

  ApiResponse log(ApiRequest request) {
    TaskId task = request.task();
    LogQuery query =
        new LogQuery(
            request.number("attempt", 0),
            request.number("after", 0),
            request.query().get("tail") != null ? Long.valueOf(request.number("tail", 0)) : null,
            request.time("since").orElse(null));
    FeedPage first = page(task, query, Duration.ZERO);
    if (!request.streaming()) {
      return ApiResponse.ok(first);
    }
    return new ApiResponse.Stream(
        sink ->
            follow(sink, "line", first, next -> page(task, query.continuedAfter(next), HEARTBEAT)));
  }

  ListPage searchLogs(ApiRequest request) {
    String component = request.query("component", "");
    return story.searchLogs(
        request.query("grep", ""),
        new ListQuery(
            "",
            component.isEmpty() ? "" : new ComponentId(component).value(),
            "",
            request.time("since").orElse(null),
            null,
            false,
            0,
            request.query("cursor", ""),
            "",
            request.who().components()));
  }

  private FeedPage page(TaskId task, LogQuery query, Duration wait) {
    Optional<FeedPage> page = story.log(task, query, wait);
    return page.orElseThrow(
        () -> new ApiException(ApiError.NOT_FOUND, "there is no task '%s'".formatted(task)));
  }

  private interface Pages {
    FeedPage after(long index);
  }

  private static void follow(ApiResponse.EventSink sink, String name, FeedPage first, Pages pages)
      throws IOException {
    FeedPage page = first;
    while (true) {
      for (Resource item : page.items()) {
        sink.event(item.name(), name, item);
      }
      if (page.ended()) {
        sink.event("", "end", "");
        return;
      }
      if (page.items().isEmpty()) {
        sink.heartbeat();
      }
      page = pages.after(page.next());
    }
  }
}
