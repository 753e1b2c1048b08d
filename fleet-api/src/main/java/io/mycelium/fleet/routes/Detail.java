package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ResourceKind;

/** A further property of an {@link Operation}. A {@link Body} is another form of its answer. */
public sealed interface Detail
    permits Body,
        Detail.Parameter,
        Detail.Status,
        Detail.Stream,
        Detail.Failure,
        Detail.Idempotent,
        Detail.Adds {
  /** A client may send the request again, also to another node. */
  Detail IDEMPOTENT = new Idempotent();

  /**
   * A parameter; {@code in} is {@code path}, {@code query} or {@code header}. The type {@code
   * Times} is a time as people type it.
   */
  record Parameter(String in, String name, Class<?> type, String description) implements Detail {}

  /** A status that has the body of the answer. */
  record Status(int code, String description) implements Detail {}

  /** The server-sent events for a caller that accepts them. */
  record Stream(String description) implements Detail {}

  /** An error besides those that follow from the role and the body limit. */
  record Failure(ApiError error) implements Detail {}

  /** See {@link #IDEMPOTENT}. */
  record Idempotent() implements Detail {}

  /**
   * Marks the operation that adds a resource of a kind by name, and answers with the kind's facts.
   * The name is the field {@code name} of its body, or the placeholder of the kind in its path.
   */
  record Adds(ResourceKind kind) implements Detail {}

  /** Describes a placeholder of the path; without this, it is a name or an id. */
  static Parameter path(String name, Class<?> type, String description) {
    return new Parameter("path", name, type, description);
  }

  /** An optional query parameter. */
  static Parameter query(String name, Class<?> type, String description) {
    return new Parameter("query", name, type, description);
  }
}
