package io.mycelium.node.apply;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.operator.Repeats;
import io.mycelium.fleet.routes.FleetFileApi.FleetChangeFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The differences between a file and the fleet, each with the step that removes it. */
public final class ApplyPlan {
  private static final String REFUSE = "refuse";
  private static final String REMOVE = "remove";

  private final boolean prune;
  private final BooleanSupplier connected;
  private final List<Step> steps = new ArrayList<>();

  private record Step(FleetChangeFacts change, Runnable action) {
    String subject() {
      return "%s '%s'".formatted(change.section(), change.entry());
    }

    String reason() {
      return change.details().getFirst();
    }
  }

  /**
   * An empty plan; with {@code prune}, it removes the entries that the file lacks.
   *
   * @param connected whether its client still waits; if not, no further entry is checked or changed
   */
  public ApplyPlan(boolean prune, BooleanSupplier connected) {
    this.prune = prune;
    this.connected = connected;
  }

  /** Compares one section. Its removals come first, since they free names, ports and room. */
  public <E extends ApiRecord> ApplyPlan with(
      String title, Section<E> section, Map<String, E> file) {
    Map<String, E> stored = new TreeMap<>(section.stored());
    Map<String, E> all = new TreeMap<>(stored);
    stored.forEach(
        (name, entry) -> {
          if (file.containsKey(name)) {
            return;
          }
          Optional<String> kept =
              section
                  .reasonToKeep(entry)
                  .or(
                      () ->
                          prune
                              ? Optional.empty()
                              : Optional.of("not in the file; --prune removes it"));
          if (kept.isPresent()) {
            add(title, name, "keep", List.of(kept.get()), () -> {});
          } else {
            all.remove(name);
            checking(
                title,
                name,
                () -> add(title, name, REMOVE, List.of(), section.removal(name, entry)));
          }
        });
    Map<String, E> wanted = new TreeMap<>();
    file.forEach(
        (name, entry) ->
            checking(title, name, () -> wanted.put(name, section.normalized(name, entry))));
    all.putAll(wanted);
    wanted.forEach(
        (name, entry) -> {
          E before = Optional.ofNullable(stored.get(name)).or(section::implied).orElse(null);
          List<String> fields =
              before == null ? List.of() : differences(before.fields(), entry.fields());
          if (before == null || !fields.isEmpty()) {
            checking(
                title,
                name,
                () ->
                    add(
                        title,
                        name,
                        before == null ? "add" : "change",
                        fields,
                        section.change(name, entry, all)));
          }
        });
    return this;
  }

  private static List<String> differences(Map<String, Object> before, Map<String, Object> after) {
    return Stream.concat(before.keySet().stream(), after.keySet().stream())
        .distinct()
        .filter(field -> !Objects.equals(before.get(field), after.get(field)))
        .map(
            field ->
                "%s: %s -> %s"
                    .formatted(
                        field,
                        Json.write(before.getOrDefault(field, "")),
                        Json.write(after.getOrDefault(field, ""))))
        .toList();
  }

  private void requireClient() {
    if (!connected.getAsBoolean()) {
      throw new ApiException(
          ApiError.UNAVAILABLE, "the client has closed its connection; send the file again");
    }
  }

  private void checking(String title, String name, Runnable check) {
    requireClient();
    try {
      check.run();
    } catch (IllegalArgumentException | ApiException e) {
      if (e instanceof ApiException failed && failed.error() == ApiError.UNAVAILABLE) {
        throw e;
      }
      add(title, name, REFUSE, List.of(String.valueOf(e.getMessage())), () -> {});
    }
  }

  private void add(String title, String name, String action, List<String> details, Runnable step) {
    steps.add(new Step(new FleetChangeFacts(title, name, action, details), step));
  }

  /** The differences, in the order of their steps. */
  public List<Resource> changes() {
    return steps.stream().map(step -> Resource.of(step.change().entry(), step.change())).toList();
  }

  /** Runs all steps, or none if an entry is refused; returns the changes. */
  public List<Resource> run() {
    List<String> refusals =
        Repeats.once(
            steps.stream().filter(step -> step.change().action().equals(REFUSE)).toList(),
            Step::reason,
            step -> step.subject() + ": " + step.reason());
    if (!refusals.isEmpty()) {
      throw new ApiException(
          ApiError.INVALID, "nothing was changed:\n" + String.join("\n", refusals));
    }
    for (Step step : steps) {
      requireClient();
      try {
        step.action().run();
      } catch (IllegalArgumentException | ApiException | UnavailableException e) {
        throw new ApiException(
            ApiError.CONFLICT,
            "stopped at %s: %s\nEarlier changes stay; 'mycelium diff' lists the rest, and 'mycelium apply' continues"
                .formatted(step.subject(), e.getMessage()));
      }
    }
    return changes();
  }
}
