package io.mycelium.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The checkers that compare what the nodes say with the event log and with each other. */
final class StateChecks {
  private static final String INSTANCES = "instances/";

  /** The facts that events determine, by the kind of resource. */
  private static final Map<String, List<String>> RECORDED =
      Map.of(
          "nodes", List.of("kind", "state", "incarnation", "drained"),
          "instances", List.of("version", "bundle", "slot", "generation", "leases", "incarnation"),
          "tasks", List.of("state", "attempt", "reason"));

  private StateChecks() {}

  static List<String> references(Observation fleet) {
    List<String> wrong = new ArrayList<>();
    Map<String, List<String>> leases = new TreeMap<>();
    Map<String, String> attempts = new HashMap<>();
    fleet.events().forEach(event -> follow(event, leases, attempts));
    fleet.live().keySet().stream()
        .filter(name -> name.startsWith(INSTANCES))
        .forEach(name -> leases.putIfAbsent(name, List.of()));
    leases.forEach(
        (instance, holders) -> {
          JsonNode facts = fleet.live().get(instance);
          long counted = facts == null ? 0 : facts.path("leases").asLong();
          if (counted != holders.size()) {
            wrong.add("%s counts %d leases, the log has %s".formatted(instance, counted, holders));
          }
          holders.stream()
              .filter(holder -> !attempts.containsValue(holder))
              .forEach(
                  holder -> wrong.add("%s is held by the ended %s".formatted(instance, holder)));
        });
    return wrong;
  }

  /** Keeps the holders of each instance, and the open attempt of each task. */
  private static void follow(
      LoggedEvent event, Map<String, List<String>> leases, Map<String, String> attempts) {
    if (event.type().startsWith("component.lease-")) {
      JsonNode lease = event.fields().path("lease");
      String holder = "Task|%s/%s".formatted(lease.path("task").asText(), lease.path("attempt"));
      List<String> holders =
          leases.computeIfAbsent(
              event.entity().replace("Component|", INSTANCES), _ -> new ArrayList<>());
      if (event.type().equals("component.lease-granted")) {
        holders.add(holder);
      } else {
        holders.remove(holder);
      }
    } else if (event.type().equals("task.placed")) {
      attempts.put(event.entity(), event.entity() + "/" + event.number("attempt"));
    } else if (event.type().equals("task.attempt-lost")
        || event.type().equals("task.attempt-failed")
        || LogChecks.OUTCOMES.contains(event.type())) {
      attempts.remove(event.entity());
    }
  }

  static List<String> replay(Observation fleet) {
    List<String> wrong = new ArrayList<>();
    Set<String> names = new TreeSet<>(fleet.live().keySet());
    names.addAll(fleet.replayed().keySet());
    for (String name : names) {
      String kind = name.substring(0, name.indexOf('/'));
      JsonNode replayed = fleet.replayed().get(name);
      // An open task has progress that no event records.
      if (replayed == null || !kind.equals("tasks") || !Observation.isOpen(replayed)) {
        List<String> fields = RECORDED.getOrDefault(kind, List.of());
        String is = only(fleet.live(), name, fields);
        String shouldBe = only(fleet.replayed(), name, fields);
        if (!is.equals(shouldBe)) {
          wrong.add("%s is %s, but its replay is %s".formatted(name, is, shouldBe));
        }
      }
    }
    return wrong;
  }

  static List<String> convergence(Observation fleet) {
    List<String> wrong = new ArrayList<>();
    for (String node : new TreeSet<>(fleet.views().keySet())) {
      Set<String> seen = new TreeSet<>();
      for (Map<String, JsonNode> view : fleet.views().values()) {
        seen.add(only(view, node, List.of("state", "incarnation", "kind")));
      }
      if (seen.size() > 1 || seen.stream().anyMatch(facts -> !facts.contains("state=up"))) {
        wrong.add("node %s is seen as %s".formatted(node, seen));
      }
    }
    return wrong;
  }

  private static String only(Map<String, JsonNode> resources, String name, List<String> fields) {
    JsonNode facts = resources.get(name);
    return facts == null
        ? "unknown"
        : fields.stream().map(each -> each + "=" + facts.path(each).asText()).toList().toString();
  }
}
