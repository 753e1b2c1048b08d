package io.mycelium.testbed;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The checkers that need only the event log and what clients were told. */
final class LogChecks {
  static final Set<String> OUTCOMES = Set.of("task.succeeded", "task.failed", "task.cancelled");

  private static final int DEFAULT_SCLEROTIA = 3;
  private static final Set<String> GRANTS =
      Set.of("fleet.sclerotium-designated", "fleet.sclerotium-promoted");
  private static final String DEMOTED = "fleet.sclerotium-demoted";

  private LogChecks() {}

  /** The types of each entity's events. */
  private static Map<String, List<String>> types(Observation fleet) {
    return fleet.events().stream()
        .collect(
            Collectors.groupingBy(
                LoggedEvent::entity, Collectors.mapping(LoggedEvent::type, Collectors.toList())));
  }

  static List<String> lost(Observation fleet) {
    List<String> wrong = new ArrayList<>();
    Map<String, List<String>> types = types(fleet);
    fleet
        .acknowledged()
        .forEach(
            (task, state) -> {
              String told = OUTCOMES.contains("task." + state) ? state : "submitted";
              if (!types.getOrDefault("Task|" + task, List.of()).contains("task." + told)) {
                wrong.add("task %s was reported as %s, which the log lacks".formatted(task, told));
              }
            });
    return wrong;
  }

  static List<String> outcomes(Observation fleet) {
    List<String> wrong = new ArrayList<>();
    types(fleet)
        .forEach(
            (entity, types) -> {
              long runs = 1 + types.stream().filter("task.retried"::equals).count();
              long outcomes = types.stream().filter(OUTCOMES::contains).count();
              boolean mustEnd = fleet.acknowledged().containsKey(entity.replace("Task|", ""));
              if (outcomes > runs || (mustEnd && outcomes < runs)) {
                wrong.add("%s has %d outcomes instead of %d".formatted(entity, outcomes, runs));
              }
            });
    return wrong;
  }

  static List<String> stale(Observation fleet) {
    List<String> wrong = new ArrayList<>(History.violations(fleet.events()));
    Map<String, Long> least = new HashMap<>();
    for (LoggedEvent event : fleet.events()) {
      String entity = event.entity();
      long valid = least.getOrDefault(entity, 0L);
      switch (event.type()) {
        case "component.registered", "component.incarnated" ->
            least.merge(entity, event.number("incarnation"), Math::max);
        case "component.node-lost" ->
            least.merge(entity, event.number("incarnation") + 1, Math::max);
        case "component.lease-granted" -> {
          long incarnation = event.fields().at("/lease/incarnation").asLong();
          if (incarnation < valid) {
            wrong.add(at(event, "grants a lease of the ended incarnation " + incarnation));
          }
        }
        case "node.kind-changed" -> {
          if (event.number("term") < valid) {
            wrong.add(at(event, "obeys the outdated term " + event.number("term")));
          }
          least.merge(entity, event.number("term") + 1, Math::max);
        }
        default -> {}
      }
    }
    return wrong;
  }

  static List<String> holders(Observation fleet) {
    List<String> wrong = new ArrayList<>();
    Set<String> holders = new HashSet<>();
    long wanted = DEFAULT_SCLEROTIA;
    long term = 0;
    for (LoggedEvent event : fleet.events()) {
      boolean isGrant = GRANTS.contains(event.type());
      if (isGrant || event.type().equals(DEMOTED)) {
        if (event.number("term") <= term) {
          wrong.add(at(event, "gives term %d after %d".formatted(event.number("term"), term)));
        }
        term = Math.max(term, event.number("term"));
        if (!isGrant) {
          holders.remove(event.text("node"));
        } else if (holders.add(event.text("node")) && holders.size() > wanted) {
          wrong.add(at(event, "makes %d holders of %d roles".formatted(holders.size(), wanted)));
        }
      } else if (event.type().equals("fleet.sclerotia-configured")) {
        wanted = event.number("count");
      }
    }
    return wrong;
  }

  private static String at(LoggedEvent event, String what) {
    return "%s#%d %s: %s".formatted(event.entity(), event.number(), event.type(), what);
  }
}
