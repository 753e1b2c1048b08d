package io.mycelium.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.actors.resident.Selector;
import io.mycelium.api.NodeId;
import io.mycelium.audit.option.OptionType;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.routes.NodeFacts;
import io.mycelium.fleet.routes.Operation;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.fleet.routes.TasksApi.TaskBody;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Lets every route take a node's name where it takes its id, in paths, queries and bodies. Adds the
 * facts {@code name} to nodes and {@code created} to nodes and instances.
 */
public final class NamedNodeRoutes {
  private final Supplier<NodeNames> names;
  private final CreationTimes created;

  /** The times at which nodes and instances were first recorded. */
  @FunctionalInterface
  public interface CreationTimes {
    /** The times that are known, by the resource's name. */
    Map<String, Instant> of(ResourceKind kind, List<String> names);
  }

  private NamedNodeRoutes(Supplier<NodeNames> names, CreationTimes created) {
    this.names = names;
    this.created = created;
  }

  /** The same routes; {@code names} is read only for requests that concern nodes. */
  public static List<Route> over(
      List<Route> routes, Supplier<NodeNames> names, CreationTimes created) {
    NamedNodeRoutes named = new NamedNodeRoutes(names, created);
    return routes.stream()
        .map(route -> route.with(request -> named.handle(route, request)))
        .toList();
  }

  private ApiResponse handle(Route route, ApiRequest request) {
    Optional<ResourceKind> kind = ResourceKind.named(request.path().getOrDefault("kind", ""));
    Map<String, String> path = withIds(request.path());

    Operation<?, ?> operation = route.operation();
    boolean json =
        TasksApi.SUBMIT_TASK.equals(operation)
            || TasksApi.SUBMIT_TASKS.equals(operation)
            || (operation != null && operation.addedKind().isPresent())
            || route.template().startsWith("/v1/components/");
    byte[] body = json ? withIds(request.body()) : request.body();
    ApiResponse response =
        route
            .handler()
            .handle(
                new ApiRequest(
                    path,
                    withIds(request.query()),
                    body,
                    request.streaming(),
                    request.who(),
                    request.traceparent(),
                    request.stillValid(),
                    request.connected()));
    return kind.filter(each -> each == ResourceKind.NODES || each == ResourceKind.INSTANCES)
        .map(each -> withFacts(each, response))
        .orElse(response);
  }

  private Map<String, String> withIds(Map<String, String> parameters) {
    Map<String, String> resolved = new HashMap<>(parameters);
    resolved.computeIfPresent("node", (_, node) -> id(node));
    resolved.computeIfPresent("replace", (_, node) -> id(node));
    ResourceKind.named(parameters.getOrDefault("kind", ""))
        .filter(kind -> kind != ResourceKind.TASKS)
        .ifPresent(
            kind ->
                resolved.computeIfPresent("name", (_, name) -> names.get().inResource(kind, name)));
    for (String key : List.of("id", "entity")) {
      resolved.computeIfPresent(
          key, (_, entity) -> entity.contains("|") ? names.get().inEntity(entity) : entity);
    }
    return resolved;
  }

  private byte[] withIds(byte[] body) {
    JsonNode fields;
    try {
      fields = Json.readObject(body, "the body");
    } catch (ApiException e) {
      // The route reports this in its own terms, or takes no body.
      return body;
    }
    putIds(fields);
    putIds(fields.path("task"));
    fields.path("tasks").forEach(this::putIds);
    return Json.write(fields).getBytes(UTF_8);
  }

  private void putIds(JsonNode fields) {
    for (JsonNode holder : List.of(fields, fields.path("options"))) {
      if (holder instanceof ObjectNode object && object.path("node").isTextual()) {
        object.put("node", id(object.path("node").asText()));
      }
    }
    for (var option : TaskOptionTable.all()) {
      String name = option.name();
      if (option.type() instanceof OptionType.Nodes
          && fields.path("options") instanceof ObjectNode options
          && options.hasNonNull(name)) {
        Map<String, String> typed = Map.of(name, TaskBody.option(options.get(name)));
        options.put(
            name,
            String.join(",", TaskSubmission.items(typed, name).stream().map(this::id).toList()));
      }
    }
    if (fields instanceof ObjectNode resident && resident.path("on").isTextual()) {
      Selector on = Selector.parse(resident.path("on").asText(), node -> new NodeId(id(node)));
      resident.put("on", on.toString());
    }
    if (fields.path("canaries") instanceof ArrayNode canaries) {
      for (int i = 0; i < canaries.size(); i++) {
        if (canaries.get(i).isTextual()) {
          canaries.set(i, id(canaries.get(i).asText()));
        }
      }
    }
  }

  private String id(String typed) {
    return typed.isEmpty() || NodeNames.ID.matcher(typed).matches() ? typed : names.get().id(typed);
  }

  private ApiResponse withFacts(ResourceKind kind, ApiResponse response) {
    if (!(response instanceof ApiResponse.Json(int status, Object value))) {
      return response;
    }
    JsonNode answer = Json.MAPPER.valueToTree(value);
    List<JsonNode> items =
        answer.has("items") ? answer.path("items").valueStream().toList() : List.of(answer);
    Map<String, Instant> times =
        created.of(kind, items.stream().map(item -> item.path("name").asText()).toList());
    Map<String, String> known = kind == ResourceKind.NODES ? names.get().nameOfId() : Map.of();
    for (JsonNode item : items) {
      if (item.path("facts") instanceof ObjectNode facts) {
        String id = item.path("name").asText();
        new NodeFacts.Origin(known.get(id), times.get(id))
            .fields()
            .forEach((name, fact) -> facts.put(name, fact.toString()));
      }
    }
    return new ApiResponse.Json(status, answer);
  }
}
