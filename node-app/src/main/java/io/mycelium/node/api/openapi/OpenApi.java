package io.mycelium.node.api.openapi;

import static io.mycelium.node.api.openapi.Schemas.object;
import static io.mycelium.node.api.openapi.Schemas.with;

import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.Body;
import io.mycelium.fleet.routes.Detail;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.NodesApi.OpenApiDocument;
import io.mycelium.fleet.routes.Operation;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.node.api.http.Route;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the OpenAPI 3.1 document. */
public final class OpenApi {
  private final Schemas schemas = new Schemas();
  private final Map<String, Object> responses = new TreeMap<>();
  private final Map<String, Map<String, Object>> paths = new TreeMap<>();

  private OpenApi() {}

  /** These routes, and {@code /openapi.json} that describes them. The first request makes it. */
  public static List<Route> serving(List<Route> routes) {
    List<Route> all = new ArrayList<>(routes);
    AtomicReference<@Nullable OpenApiDocument> made = new AtomicReference<>();
    all.addFirst(
        Route.of(
            NodesApi.GET_OPEN_API,
            _ ->
                Objects.requireNonNull(
                    made.updateAndGet(
                        known -> known == null ? new OpenApi().document(all) : known))));
    return List.copyOf(all);
  }

  private OpenApiDocument document(List<Route> routes) {
    Map<ResourceKind, Class<?>> facts =
        ResourcesApi.facts(
            routes.stream()
                .<Operation<?, ?>>map(Route::operation)
                .filter(Objects::nonNull)
                .toList());
    routes.forEach(route -> add(route, facts));
    // No operation names these, but released documents have them, and others may refer to them.
    schemas.name("List", schemas.list(List.of()));
    schemas.name("Report", schemas.report(object("type", "object"), List.of()));
    schemas.name("Page", schemas.feed(List.of()));
    Map<String, Object> token = object("type", "http", "scheme", "bearer");
    String description =
        "Requests over the limits of a node are answered with 429 and Retry-After. A"
            + " resource has only the facts that apply to it, and later versions add facts.";
    return new OpenApiDocument(
        "3.1.0",
        object("title", "Mycelium node", "version", "1", "description", description),
        new TreeMap<>(paths),
        object(
            "securitySchemes",
            Map.of("token", token),
            "schemas",
            schemas.named,
            "responses",
            responses));
  }

  private void add(Route route, Map<ResourceKind, Class<?>> facts) {
    Operation<?, ?> operation = route.operation();
    if (operation != null) {
      add(operation, route);
      facts.forEach(
          (kind, type) -> {
            if (operation.equals(ResourcesApi.GET_RESOURCE)) {
              add(ResourcesApi.oneOf(kind, type), route);
            } else if (operation.equals(ResourcesApi.LIST_RESOURCES)
                && kind != ResourceKind.STATEMENTS) {
              add(ResourcesApi.listOf(kind, type), route);
            }
          });
    } else if (route.template().startsWith("/v1/")) {
      put(
          route.template(),
          route,
          object("summary", "Not described", "x-access", word(route.access())));
    }
  }

  private void put(String path, Route route, Map<String, Object> json) {
    paths
        .computeIfAbsent(path, _ -> new TreeMap<>())
        .put(route.method().toLowerCase(Locale.ROOT), json);
  }

  private static String word(Access access) {
    return access.name().toLowerCase(Locale.ROOT);
  }

  private void add(Operation<?, ?> operation, Route route) {
    Operation.Name name = operation.name();
    Map<String, Object> json = object("operationId", name.id(), "summary", name.summary());
    json.put("tags", List.of(name.tag()));
    json.put("x-access", word(operation.access()));
    if (!name.path().equals(route.template())) {
      json.put("x-route", route.template());
    }
    boolean open = operation.access() == Access.PUBLIC;
    json.put("security", open ? List.of() : List.of(Map.of("token", List.of())));
    json.put("parameters", parameters(operation).map(this::write).toList());
    if (operation.maxBodyBytes() > 0) {
      String type = operation.request().contentType();
      Map<String, Object> body = schemas.request(operation.request());
      if (!type.equals(Body.JSON)) {
        body.put("maxLength", operation.maxBodyBytes());
      }
      json.put(
          "requestBody", object("required", true, "content", Map.of(type, Map.of("schema", body))));
    }
    json.put("responses", answers(operation));
    put(name.path(), route, json);
  }

  private Map<String, Object> answers(Operation<?, ?> operation) {
    Map<String, Object> answers = new TreeMap<>();
    for (ApiError error : errors(operation)) {
      String status = Integer.toString(error.status());
      answers.put(status, error(status, meaning(error)));
    }
    answers.put("default", error("default", "an error of any kind"));
    Map<String, Object> content = new LinkedHashMap<>();
    for (Detail detail :
        Stream.concat(Stream.of(operation.answer()), operation.details().stream()).toList()) {
      if (detail instanceof Body<?> body) {
        content.put(body.contentType(), Map.of("schema", schemas.answer(body)));
      } else if (detail instanceof Detail.Stream(String events)) {
        content.put(
            "text/event-stream", Map.of("schema", object("type", "string", "description", events)));
      }
    }
    answers.put("200", object("description", "success", "content", content));
    for (Detail.Status status : operation.all(Detail.Status.class)) {
      answers.put(
          Integer.toString(status.code()),
          object("description", status.description(), "content", content));
    }
    return answers;
  }

  private static Stream<Detail.Parameter> parameters(Operation<?, ?> operation) {
    List<Detail.Parameter> declared = operation.all(Detail.Parameter.class);
    Stream<Detail.Parameter> others =
        operation.placeholders().stream()
            .filter(
                name ->
                    declared.stream()
                        .noneMatch(is -> is.in().equals("path") && is.name().equals(name)))
            .map(name -> Detail.path(name, String.class, "The name or id"));
    return Stream.concat(others, declared.stream());
  }

  private Map<String, Object> write(Detail.Parameter parameter) {
    return object(
        "name", parameter.name(),
        "in", parameter.in(),
        "required", parameter.in().equals("path"),
        "description", parameter.description(),
        "schema", schemas.of(parameter.type(), List.of()));
  }

  private static Set<ApiError> errors(Operation<?, ?> operation) {
    Set<ApiError> errors = EnumSet.noneOf(ApiError.class);
    operation.all(Detail.Failure.class).forEach(failure -> errors.add(failure.error()));
    if (operation.access() != Access.PUBLIC) {
      errors.add(ApiError.UNAUTHENTICATED);
    }
    if (operation.access() == Access.OPERATOR || operation.access() == Access.ADMIN) {
      errors.add(ApiError.FORBIDDEN);
    }
    if (operation.maxBodyBytes() > 0) {
      errors.add(ApiError.TOO_LARGE);
    }
    return errors;
  }

  private Map<String, Object> error(String name, String meaning) {
    Object code =
        object("type", "string", "enum", Stream.of(ApiError.values()).map(ApiError::code).toList());
    Object error = with("code message", "code", code, "message", object("type", "string"));
    Object body = Map.of("schema", schemas.name("Error", with("error", "error", error)));
    responses.put(name, object("description", meaning, "content", Map.of(Body.JSON, body)));
    return Map.of("$ref", "#/components/responses/" + name);
  }

  private static String meaning(ApiError error) {
    return switch (error) {
      case INVALID, NEEDS_PORTS -> "the request is invalid";
      case UNAUTHENTICATED -> "no token, or an unknown one";
      case FORBIDDEN -> "the token's role, a signature or the host name does not allow it";
      case NOT_FOUND -> "the resource does not exist";
      case METHOD_NOT_ALLOWED -> "the path takes other methods";
      case CONFLICT -> "the request conflicts with the current state";
      case TOO_LARGE -> "the body is over the limit";
      case OVERLOADED -> "too many requests; Retry-After says when to retry";
      case INTERNAL -> "a fault of the node";
      case UNAVAILABLE, NOT_READY -> "temporarily unavailable; Retry-After says when to retry";
    };
  }
}
