package io.mycelium.node.api.openapi;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.node.api.http.Access;
import io.mycelium.node.api.http.ApiResponse;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.openapi.Operation.Parameter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes the OpenAPI 3.1 document. */
public final class OpenApi {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

  private final Map<String, Object> schemas = new TreeMap<>();
  private final Map<String, Object> responses = new TreeMap<>();
  private final Map<String, Map<String, Object>> paths = new TreeMap<>();

  private OpenApi() {}

  /**
   * These routes, and {@code /openapi.json} that describes them. The first request makes it.
   *
   * @param ofMachines the operations of the routes between machines
   */
  public static List<Route> serving(List<Route> routes, Supplier<List<Operation>> ofMachines) {
    List<Route> all = new ArrayList<>(routes);
    AtomicReference<Map<String, Object>> made = new AtomicReference<>(Map.of());
    all.addFirst(
        new Route(
            "GET",
            "/openapi.json",
            Access.PUBLIC,
            0,
            _ ->
                ApiResponse.ok(
                    made.updateAndGet(
                        known ->
                            known.isEmpty()
                                ? new OpenApi().document(all, ofMachines.get())
                                : known))));
    return List.copyOf(all);
  }

  private Map<String, Object> document(List<Route> routes, List<Operation> ofMachines) {
    add("node", NodeOperations.all(), routes);
    add("resources", ResourceOperations.all(), routes);
    add("tasks", TaskOperations.all(), routes);
    add("releases", ReleaseOperations.all(), routes);
    add("audit", AuditOperations.all(), routes);
    add("views", ViewOperations.all(), routes);
    add("security", SecurityOperations.all(), routes);
    add("machines", ofMachines, routes);
    add("other", undescribed(routes), routes);
    ResourceOperations.GENERIC_ANSWERS.forEach(schema -> schema.write(schemas));
    Map<String, Object> token = object("type", "http", "scheme", "bearer");
    return object(
        "openapi",
        "3.1.0",
        "info",
        object(
            "title", "Mycelium node",
            "version", "1",
            "description",
                "Requests over the limits of a node are answered with 429 and Retry-After. A"
                    + " resource has only the facts that apply to it, and later versions add facts."),
        "paths",
        paths,
        "components",
        object(
            "securitySchemes", Map.of("token", token), "schemas", schemas, "responses", responses));
  }

  /** Bare operations without an id, for the routes of the API that have none yet. */
  private List<Operation> undescribed(List<Route> routes) {
    return routes.stream()
        .filter(route -> route.template().startsWith("/v1/"))
        .filter(
            route ->
                !paths
                    .getOrDefault(route.template(), Map.of())
                    .containsKey(route.method().toLowerCase(Locale.ROOT)))
        .map(route -> new Operation(route.method(), route.template(), "", "Not described"))
        .toList();
  }

  private void add(String tag, List<Operation> operations, List<Route> routes) {
    for (Operation operation : operations) {
      routes.stream()
          .filter(route -> route.method().equals(operation.method))
          .filter(route -> route.template().equals(operation.route))
          .findFirst()
          .ifPresent(
              route ->
                  paths
                      .computeIfAbsent(operation.path, _ -> new TreeMap<>())
                      .put(route.method().toLowerCase(Locale.ROOT), write(tag, operation, route)));
    }
  }

  private Map<String, Object> write(String tag, Operation operation, Route route) {
    Map<String, Object> json = object("operationId", operation.id, "summary", operation.summary);
    json.remove("operationId", "");
    json.put("tags", List.of(tag));
    json.put("x-access", Schema.word(route.access()));
    if (!operation.path.equals(route.template())) {
      json.put("x-route", route.template());
    }
    boolean open = route.access() == Access.PUBLIC;
    json.put("security", open ? List.of() : List.of(Map.of("token", List.of())));
    json.put("parameters", parameters(operation).map(this::write).toList());
    if (!operation.bodies.isEmpty()) {
      Map<String, Schema> bodies = new LinkedHashMap<>(operation.bodies);
      bodies.replaceAll(
          (type, body) ->
              type.equals(Operation.JSON) ? body : body.and("maxLength", route.maxBodyBytes()));
      json.put("requestBody", object("required", true, "content", content(bodies)));
    }
    Map<String, Object> answers = new TreeMap<>();
    for (ApiError error : errors(operation, route)) {
      String status = Integer.toString(error.status());
      answers.put(status, error(status, meaning(error)));
    }
    answers.put("default", error("default", "an error of any kind"));
    operation.statuses.forEach(
        (status, meaning) -> answers.put(status.toString(), response(meaning, operation.answers)));
    json.put("responses", answers);
    return json;
  }

  private static Stream<Parameter> parameters(Operation operation) {
    List<String> described =
        operation.parameters.stream()
            .filter(each -> each.in().equals("path"))
            .map(Parameter::name)
            .toList();
    Stream<Parameter> others =
        PLACEHOLDER
            .matcher(operation.path)
            .results()
            .map(found -> found.group(1))
            .filter(name -> !described.contains(name))
            .map(name -> new Parameter("path", name, Schema.TEXT, "The name or id"));
    return Stream.concat(others, operation.parameters.stream());
  }

  private Map<String, Object> write(Parameter parameter) {
    return object(
        "name", parameter.name(),
        "in", parameter.in(),
        "required", parameter.in().equals("path"),
        "description", parameter.description(),
        "schema", parameter.schema().write(schemas));
  }

  private static Set<ApiError> errors(Operation operation, Route route) {
    Set<ApiError> errors = EnumSet.copyOf(operation.errors);
    if (route.access() != Access.PUBLIC) {
      errors.add(ApiError.UNAUTHENTICATED);
    }
    if (route.access() == Access.OPERATOR || route.access() == Access.ADMIN) {
      errors.add(ApiError.FORBIDDEN);
    }
    if (route.maxBodyBytes() > 0) {
      errors.add(ApiError.TOO_LARGE);
    }
    return errors;
  }

  private Map<String, Object> error(String name, String meaning) {
    Schema error =
        Schema.OBJECT
            .with("code", Schema.words(ApiError.values()))
            .with("message", Schema.TEXT)
            .required("code message");
    Schema body = Schema.OBJECT.with("error", error).required("error").named("Error");
    responses.computeIfAbsent(name, _ -> response(meaning, Map.of(Operation.JSON, body)));
    return Map.of("$ref", "#/components/responses/" + name);
  }

  private static String meaning(ApiError error) {
    return switch (error) {
      case INVALID -> "the request is invalid";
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

  private Map<String, Object> response(String meaning, Map<String, Schema> types) {
    return object("description", meaning, "content", content(types));
  }

  private Map<String, Object> content(Map<String, Schema> types) {
    Map<String, Object> content = new LinkedHashMap<>();
    types.forEach((type, schema) -> content.put(type, Map.of("schema", schema.write(schemas))));
    return content;
  }

  /** Names and values in turn. Unlike {@code Map.of}, it has the same order in every JVM. */
  private static Map<String, Object> object(Object... fields) {
    Map<String, Object> json = new LinkedHashMap<>();
    for (int i = 0; i < fields.length; i += 2) {
      json.put(fields[i].toString(), fields[i + 1]);
    }
    return json;
  }
}
