package io.mycelium.cli.task;

import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.cli.client.Answers;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.routes.ComponentFacts.Pins;
import io.mycelium.fleet.routes.ReleaseFacts;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The releases that made some results.
 *
 * @param text names them, and a newer or pinned release if there is one; empty if no task names its
 *     release
 * @param isOutdated whether one of them is withdrawn, or a new task would run another release
 */
record ResultVersions(String text, boolean isOutdated) {
  static final ResultVersions UNKNOWN = new ResultVersions("", false);

  private static final String USABLE = "published";
  private static final Pins NO_PINS = new Pins(null, null, null);

  /** The release that a task ran last, as NAME@VERSION; empty if it is unknown. */
  static String release(Task task) {
    return task.facts(TaskStatusFacts.Ran.class).release();
  }

  /** The release of one task. Only versions within the range count as newer. */
  static ResultVersions of(Task task, FleetClient fleet, String range) {
    return of(List.of(release(task)), fleet, range);
  }

  /** The same for the releases of several tasks of one component. */
  static ResultVersions of(List<String> releases, FleetClient fleet, String range) {
    // Without the fleet's answer the results are still worth having, with their releases' names.
    return EarlierWork.find(() -> checked(releases, fleet, range))
        .orElseGet(() -> compared(releases, range, _ -> Map.of(), _ -> NO_PINS));
  }

  /** The same for a decision whether results are current, which fails if a request does. */
  static ResultVersions checked(List<String> releases, FleetClient fleet, String range) {
    return compared(releases, range, name -> states(fleet, name), name -> pins(fleet, name));
  }

  private static ResultVersions compared(
      List<String> releases,
      String range,
      Function<String, Map<String, String>> statesOf,
      Function<String, Pins> pinsOf) {
    Map<String, Long> counts =
        releases.stream()
            .collect(Collectors.groupingBy(each -> each, TreeMap::new, Collectors.counting()));
    List<String> known = counts.keySet().stream().filter(each -> !each.isEmpty()).toList();
    if (known.isEmpty()) {
      return UNKNOWN;
    }
    String component = known.getFirst().split("@", 2)[0];
    Map<String, String> states = statesOf.apply(component);
    Pins pins = states.size() > 1 ? pinsOf.apply(component) : NO_PINS;
    Collection<String> ofNodes =
        Objects.requireNonNullElse(pins.nodePins(), Map.<String, String>of()).values();
    Optional<Version> pinned = versionIfSet(pins.pinned());
    List<Version> unpinned =
        known.stream()
            .map(ResultVersions::version)
            .filter(each -> !ofNodes.contains(each.toString()) && !pinned.equals(Optional.of(each)))
            .toList();
    Optional<Version> instead =
        unpinned.stream()
            .min(Comparator.naturalOrder())
            .flatMap(oldest -> pinned.or(() -> newer(oldest, states, range, pins)));
    String names =
        counts.entrySet().stream()
            .map(
                each ->
                    named(
                        each.getKey(),
                        counts.size() == 1 ? 0 : each.getValue(),
                        states.getOrDefault(each.getKey(), USABLE)))
            .collect(Collectors.joining(", "));
    return new ResultVersions(
        instead
            .filter(other -> pinned.isPresent() || !unpinned.contains(other))
            .map(
                other ->
                    "%s; %s is %s".formatted(names, other, pinned.isPresent() ? "pinned" : "newer"))
            .orElse(names),
        instead.isPresent()
            || known.stream().anyMatch(each -> !states.getOrDefault(each, USABLE).equals(USABLE)));
  }

  /** Why a new task without a range would run another release than this one, with the remedy. */
  static Optional<String> whyNotChosen(String release, FleetClient fleet) {
    String component = release.split("@", 2)[0];
    Version version = version(release);
    Pins pins = pins(fleet, component);
    Optional<Version> pinned = versionIfSet(pins.pinned());
    if (pinned.isPresent()) {
      return pinned
          .filter(other -> !other.equals(version))
          .map(
              other -> "%s is pinned; run 'mycelium release unpin %s'".formatted(other, component));
    }
    return versionIfSet(pins.current())
        .filter(current -> current.compareTo(version) < 0)
        .map(
            current ->
                "its update policy allows only %s; run 'mycelium release pin %s %s'"
                    .formatted(current, component, version))
        .or(
            () ->
                newer(version, states(fleet, component), "*", pins)
                    .map(
                        other -> "%s is newer; give the folder a higher version".formatted(other)));
  }

  /** The release that a new task would run, if it is newer. */
  private static Optional<Version> newer(
      Version than, Map<String, String> states, String range, Pins pins) {
    VersionRange wanted = VersionRange.parse(range);
    List<Version> usable =
        states.keySet().stream()
            .filter(release -> USABLE.equals(states.get(release)))
            .map(ResultVersions::version)
            .filter(each -> wanted.contains(each) || (range.equals("*") && !than.isRelease()))
            .toList();
    Optional<Version> current = versionIfSet(pins.current());
    // A policy does not hold back a range that lies wholly above its version.
    return usable.stream()
        .filter(each -> each.compareTo(current.orElse(each)) <= 0)
        .max(Comparator.naturalOrder())
        .or(() -> usable.stream().max(Comparator.naturalOrder()))
        .filter(each -> each.compareTo(than) > 0);
  }

  private static Optional<Version> versionIfSet(@Nullable String text) {
    return Optional.ofNullable(text).filter(each -> !each.isEmpty()).map(Version::parse);
  }

  private static Pins pins(FleetClient fleet, String component) {
    return EarlierWork.forCheck(
            () -> fleet.api().json(ResourcesApi.one(ResourceKind.COMPONENTS, component)))
        .map(found -> Answers.facts(found, Pins.class))
        .orElse(NO_PINS);
  }

  /** The sentence that names the releases, if any is known. */
  Optional<String> sentence() {
    return text.isEmpty() ? Optional.empty() : Optional.of("Made by " + text + ".");
  }

  private static String named(String release, long items, String state) {
    String count = items == 0 ? "" : items + (items == 1 ? " item" : " items");
    String notes = state.equals(USABLE) ? count : count.isEmpty() ? state : count + ", " + state;
    return (release.isEmpty() ? "an unknown version" : release)
        + (notes.isEmpty() ? "" : " (" + notes + ")");
  }

  private static Version version(String release) {
    return Version.parse(release.substring(release.indexOf('@') + 1));
  }

  private static Map<String, String> states(FleetClient fleet, String component) {
    return EarlierWork.forCheck(
            () ->
                fleet
                    .list(ResourceKind.RELEASES, Map.of("component", component))
                    .collect(
                        Collectors.toMap(
                            Resource::name,
                            each -> each.as(ReleaseFacts.Summary.class).state(),
                            (a, _) -> a)))
        .orElse(Map.of());
  }
}
