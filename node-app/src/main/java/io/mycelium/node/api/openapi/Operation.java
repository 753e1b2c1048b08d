package io.mycelium.node.api.openapi;

import io.mycelium.fleet.api.ApiError;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A builder for a route's OpenAPI description beyond its path, role and body limit. */
public final class Operation {
  static final String JSON = "application/json";

  final String method;
  final String path;
  final String id;
  final String summary;
  final List<Parameter> parameters = new ArrayList<>();
  final Set<ApiError> errors = EnumSet.noneOf(ApiError.class);

  /** The schemas of the request body by content type; {@link #answers} is keyed likewise. */
  final Map<String, Schema> bodies = new LinkedHashMap<>();

  final Map<String, Schema> answers = new LinkedHashMap<>();

  /** The HTTP statuses that return the answer's schema, each with its description. */
  final Map<Integer, String> statuses = new LinkedHashMap<>(Map.of(200, "success"));

  /** The path template of the route that serves this operation. */
  String route;

  /** {@code in} is {@code path}, {@code query} or {@code header}. */
  record Parameter(String in, String name, Schema schema, String description) {}

  Operation(String method, String path, String id, String summary) {
    this.method = method;
    this.path = path;
    this.route = path;
    this.id = id;
    this.summary = summary;
  }

  /** A GET operation. Generated clients name a method after {@code id}, so it must not change. */
  public static Operation get(String path, String id, String summary) {
    return new Operation("GET", path, id, summary);
  }

  /** A POST. */
  public static Operation post(String path, String id, String summary) {
    return new Operation("POST", path, id, summary);
  }

  /** A POST whose outcome may be any refusal. */
  static Operation order(String path, String id, String summary) {
    return post(path, id, summary)
        .fails(
            ApiError.INVALID,
            ApiError.NOT_FOUND,
            ApiError.CONFLICT,
            ApiError.OVERLOADED,
            ApiError.UNAVAILABLE);
  }

  /** Describes a path parameter; those without a description are strings. */
  public Operation path(String name, Schema schema, String description) {
    return parameter(new Parameter("path", name, schema, description));
  }

  public Operation query(String name, Schema schema, String description) {
    return parameter(new Parameter("query", name, schema, description));
  }

  Operation parameter(Parameter parameter) {
    parameters.add(parameter);
    return this;
  }

  public Operation takes(Schema json) {
    return takes(JSON, json);
  }

  Operation takes(String contentType, Schema schema) {
    bodies.put(contentType, schema);
    return this;
  }

  public Operation answers(Schema json) {
    return answers(JSON, json);
  }

  Operation answers(String contentType, Schema schema) {
    answers.put(contentType, schema);
    return this;
  }

  /** Declares that the operation can also answer with server-sent events. */
  Operation streams(String description) {
    return answers("text/event-stream", Schema.TEXT.described(description));
  }

  Operation status(int status, String description) {
    statuses.put(status, description);
    return this;
  }

  /** Adds to the errors that follow from the route's role and body limit. */
  public Operation fails(ApiError... more) {
    errors.addAll(List.of(more));
    return this;
  }

  Operation servedBy(String template) {
    route = template;
    return this;
  }
}
