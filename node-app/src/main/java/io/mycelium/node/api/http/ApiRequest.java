package io.mycelium.node.api.http;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Times;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A request that has passed the checks of {@link Gatekeeper}.
 *
 * @param path the values of the placeholders of the route
 * @param query the first value of each query parameter
 * @param body the body, empty when there is none
 * @param streaming whether the caller accepts server-sent events
 * @param who the caller; for public routes a viewer named {@code anonymous}
 * @param traceparent the W3C trace context; empty without a valid one
 * @param stillValid whether the caller's token or login is valid now
 * @param connected whether the caller still waits for the answer; only for the request's thread
 */
public record ApiRequest(
    Map<String, String> path,
    Map<String, String> query,
    byte[] body,
    boolean streaming,
    Principal who,
    String traceparent,
    BooleanSupplier stillValid,
    BooleanSupplier connected) {
  /** A request outside any trace, whose caller stays valid and connected. */
  public ApiRequest(
      Map<String, String> path,
      Map<String, String> query,
      byte[] body,
      boolean streaming,
      Principal who) {
    this(path, query, body, streaming, who, "", () -> true, () -> true);
  }

  /** A placeholder's value; the route has it, else it would not have matched. */
  public String path(String name) {
    String value = path.get(name);
    if (value == null) {
      throw new IllegalStateException("the route has no placeholder " + name);
    }
    return value;
  }

  /** A query parameter or its default. */
  public String query(String name, String otherwise) {
    return query.getOrDefault(name, otherwise);
  }

  /** A query parameter as a number; refuses other text. */
  public long number(String name, long otherwise) {
    String text = query.get(name);
    if (text == null) {
      return otherwise;
    }
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new ApiException(
          ApiError.INVALID, "query parameter %s='%s' is not a number".formatted(name, text));
    }
  }

  /** A query parameter as {@code true} or, by default, {@code false}; refuses other text. */
  public boolean flag(String name) {
    String text = query(name, "false");
    if (!text.matches("true|false")) {
      throw new IllegalArgumentException("%s is '%s'; use true or false".formatted(name, text));
    }
    return text.equals("true");
  }

  /** A query parameter as a time, to the millisecond; a local time is in the node's time zone. */
  public Optional<Instant> time(String name) {
    String text = query(name, "");
    // A query decodes a plus that was not escaped to a space.
    return text.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Times.parse(
                text.replaceFirst("(?i)^(now)? (?=\\d+[a-z])", "+"),
                now(),
                ZoneId.systemDefault()));
  }

  /** The same, by default now. */
  public Instant timeOrNow(String name) {
    return time(name).orElseGet(ApiRequest::now);
  }

  private static Instant now() {
    return Instant.ofEpochMilli(InstantSource.system().millis());
  }

  /** The component in the path. */
  public ComponentId component() {
    return new ComponentId(path("component"));
  }

  NodeId node() {
    return new NodeId(path("node"));
  }

  /** The task in the path. */
  public TaskId task() {
    return new TaskId(path("task"));
  }
}
