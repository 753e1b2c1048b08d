package io.mycelium.services.network;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Updates;
import io.mycelium.support.Fields;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Which updates are rolled out, when and how.
 *
 * @param components their names, or {@code *} for all
 * @param window when a rollout may start; empty for any time
 * @param zones those that come first, in this order; the others follow by name
 */
record UpdateSchedule(
    List<String> components,
    String window,
    List<String> zones,
    long canaries,
    Updates.Limits limits) {
  private static final List<String> FIELDS =
      List.of(
          "components window zones canaries errorBudget canaryLimit soak watch intervalMs"
              .split(" ", -1));

  static UpdateSchedule of(Fields input) {
    var _ = input.only(FIELDS.toArray(String[]::new));
    List<String> components = words(input.nonBlank("components"));
    components.stream().filter(name -> !name.equals("*")).forEach(ComponentId::new);
    boolean noBudget = Objects.equals(input.values().getOrDefault("errorBudget", 0L), 0L);
    return new UpdateSchedule(
        components,
        input.nonBlank("window", ""),
        words(input.nonBlank("zones", "")),
        input.number("canaries", 1, 64),
        new Updates.Limits(
            noBudget ? 0 : (int) input.number("errorBudget", 0, 1000),
            duration(input, "canaryLimit", "PT15M"),
            duration(input, "soak", "PT10M"),
            duration(input, "watch", "PT10M")));
  }

  private static List<String> words(String text) {
    return Stream.of(text.split(",", -1)).map(String::strip).filter(w -> !w.isEmpty()).toList();
  }

  boolean covers(ComponentId component) {
    return components.contains("*") || components.contains(component.value());
  }

  Comparator<String> zoneOrder() {
    return Comparator.<String>comparingInt(
            zone -> zones.contains(zone) ? zones.indexOf(zone) : zones.size())
        .thenComparing(Comparator.naturalOrder());
  }

  /**
   * The rollout of an update: canaries from the earliest zones that have it loaded, then zone by
   * zone. The last zone is no wave, because the rollout ends with the whole fleet.
   */
  Updates.Plan plan(Updates.Available update, Map<NodeId, String> zoneOf) {
    List<NodeId> first =
        update.nodes().stream()
            .sorted(
                Comparator.comparing((NodeId node) -> zoneOf.getOrDefault(node, ""), zoneOrder())
                    .thenComparing(Comparator.naturalOrder()))
            .limit(canaries)
            .toList();
    TreeMap<String, List<NodeId>> byZone = new TreeMap<>(zoneOrder());
    new TreeMap<>(zoneOf)
        .forEach((node, zone) -> byZone.computeIfAbsent(zone, _ -> new ArrayList<>()).add(node));
    byZone.pollLastEntry();
    List<List<NodeId>> waves =
        byZone.values().stream()
            .map(nodes -> nodes.stream().filter(node -> !first.contains(node)).toList())
            .filter(nodes -> !nodes.isEmpty())
            .toList();
    return new Updates.Plan(update.component(), update.to(), first, waves, limits);
  }

  /** A time like PT10M, of at most 14 days. */
  private static Duration duration(Fields input, String name, String orElse) {
    String text = input.nonBlank(name, orElse);
    String invalid = "field '%s' must be a time like PT10M, up to P14D, it is %s";
    try {
      Duration time = Duration.parse(text);
      if (time.isNegative() || time.compareTo(Duration.ofDays(14)) > 0) {
        throw new IllegalArgumentException(invalid.formatted(name, text));
      }
      return time;
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(invalid.formatted(name, text), e);
    }
  }
}
