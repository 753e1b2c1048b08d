package io.mycelium.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A snapshot of a settled fleet, the input of a {@link Checker}. Resources are named like {@code
 * nodes/ID}, {@code instances/NODE/COMPONENT} and {@code tasks/ID}.
 *
 * @param events the whole event log, in its order
 * @param acknowledged the tasks that the fleet accepted, each with the last state that a client was
 *     told
 * @param views each node's view of all nodes, keyed by node id on both levels; empty for a node
 *     that does not answer
 * @param live the facts of resources, as their entities give them
 * @param replayed the facts of resources, as a replay of the log gives them
 */
public record Observation(
    List<LoggedEvent> events,
    Map<String, String> acknowledged,
    Map<String, Map<String, JsonNode>> views,
    Map<String, JsonNode> live,
    Map<String, JsonNode> replayed) {
  private static final List<String> KINDS = List.of("nodes", "instances", "tasks");

  /** Copies the collections. */
  public Observation {
    events = List.copyOf(events);
    acknowledged = Map.copyOf(acknowledged);
    views = Map.copyOf(views);
    live = Map.copyOf(live);
    replayed = Map.copyOf(replayed);
  }

  /** Observes a fleet on one machine. */
  public static Observation of(Fleet fleet, Map<String, String> acknowledged) {
    Map<String, Map<String, JsonNode>> views = new TreeMap<>();
    for (FleetNode node : fleet.nodes()) {
      views.put(node.id(), node.isReady() ? items(node.api(), "/v1/nodes", "items") : Map.of());
    }
    try (EventLog log = fleet.openLog()) {
      return of(fleet.anyReady().api(), views, log, acknowledged, _ -> true);
    }
  }

  /** Observes a fleet on hosts. */
  public static Observation of(HostFleet fleet, Map<String, String> acknowledged) {
    return of(fleet, acknowledged, _ -> true);
  }

  /** The same, but asks only the entities of these tasks, since each takes a recovery. */
  static Observation of(
      HostFleet fleet, Map<String, String> acknowledged, Predicate<String> asked) {
    Map<String, Map<String, JsonNode>> views = new TreeMap<>();
    fleet.nodes().forEach(node -> views.put(node.id(), items(node.api(), "/v1/nodes", "items")));
    try (EventLog log = fleet.openLog()) {
      return of(fleet.anyReady().api(), views, log, acknowledged, asked);
    }
  }

  private static Observation of(
      NodeApi api,
      Map<String, Map<String, JsonNode>> views,
      EventLog log,
      Map<String, String> acknowledged,
      Predicate<String> asked) {
    // Read the log first: a query could wake an entity that the fleet itself failed to wake.
    List<LoggedEvent> events = log.events("");
    Map<String, JsonNode> replayed = new TreeMap<>();
    Map<String, JsonNode> live = new TreeMap<>();
    // An event from a clock that was ahead is later than now.
    Instant end = InstantSource.system().instant().plus(Duration.ofDays(1));
    for (String kind : KINDS) {
      items(api, "/v1/audit/at?time=%s&kind=%s".formatted(end, kind), kind)
          .forEach((name, facts) -> replayed.put(kind + "/" + name, facts));
      if (!kind.equals("tasks")) {
        items(api, "/v1/" + kind, "items")
            .forEach((name, facts) -> live.put(kind + "/" + name, facts));
      }
    }
    replayed.keySet().removeIf(name -> name.startsWith("tasks/") && !asked.test(name));
    // The task list also comes from a replay, so each task's entity is queried directly.
    for (String name : replayed.keySet()) {
      if (name.startsWith("tasks/") && !isOpen(replayed.getOrDefault(name, Json.parse("{}")))) {
        live.put(name, api.get("/v1/" + name).body().path("facts"));
      }
    }
    return new Observation(events, acknowledged, views, live, replayed);
  }

  /** Whether the facts are those of a task that has not ended. */
  static boolean isOpen(JsonNode task) {
    return !List.of("succeeded", "failed", "cancelled").contains(task.path("state").asText());
  }

  private static Map<String, JsonNode> items(NodeApi api, String path, String field) {
    Map<String, JsonNode> items = new TreeMap<>();
    for (JsonNode item : api.get(path).body().path(field)) {
      items.put(item.path("name").asText(), item.path("facts"));
    }
    return items;
  }
}
