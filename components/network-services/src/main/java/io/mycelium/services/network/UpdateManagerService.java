package io.mycelium.services.network;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Members;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskContext;
import io.mycelium.api.Updates;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports available updates, and starts the core's rollouts one after the other. It keeps no state:
 * each decision follows from the fleet's updates and rollouts, so several nodes may run it.
 */
public final class UpdateManagerService {
  private static final Duration POLL = Duration.ofSeconds(2);

  private final Updates updates;
  private final Members members;
  private final TaskContext task;

  /** A rollout, and why it can't start now; the refusal is empty if it can. */
  private record Step(Updates.Plan plan, String refusal) {
    String name() {
      return plan.component() + "@" + plan.to();
    }
  }

  UpdateManagerService(Updates updates, Members members, TaskContext task) {
    this.updates = updates;
    this.members = members;
    this.task = task;
  }

  Map<String, Object> report() {
    Map<NodeId, String> zoneOf = zones();
    List<Map<String, Object>> lines = new ArrayList<>();
    for (Updates.Available update : updates.available()) {
      Map<String, Object> line = new LinkedHashMap<>();
      line.put("component", update.component().value());
      line.put("from", update.from().toString());
      line.put("to", update.to().toString());
      line.put("decision", update.decision().name().toLowerCase(Locale.ROOT));
      line.put("reason", update.reason());
      line.put("loaded", update.loaded());
      Map<String, Integer> nodes = new TreeMap<>();
      update.nodes().forEach(node -> nodes.merge(zoneOf.getOrDefault(node, ""), 1, Integer::sum));
      line.put("nodesByZone", nodes);
      lines.add(line);
    }
    return Map.of("updates", lines);
  }

  Map<String, Object> plan(UpdateSchedule schedule) {
    check(schedule);
    Map<NodeId, String> zoneOf = zones();
    List<Map<String, Object>> lines = new ArrayList<>();
    List<Step> steps = steps(schedule);
    for (Step step : steps) {
      Map<String, Object> line = new LinkedHashMap<>();
      line.put("release", step.name());
      line.put("canaries", step.plan().canaries().stream().map(NodeId::shortForm).toList());
      Stream<String> waves =
          step.plan().waves().stream().map(wave -> zoneOf.getOrDefault(wave.getFirst(), ""));
      line.put("waves", Stream.concat(waves, Stream.of("all other nodes")).toList());
      if (!step.refusal().isEmpty()) {
        line.put("blocked", step.refusal());
      }
      lines.add(line);
    }
    return new TreeMap<>(Map.of("rollouts", lines, "skipped", idle(schedule, steps, List.of())));
  }

  /** A line for each component that the schedule names in vain. */
  private static List<String> idle(UpdateSchedule schedule, List<Step> steps, List<String> done) {
    List<String> releases = Stream.concat(steps.stream().map(Step::name), done.stream()).toList();
    return schedule.components().stream()
        .filter(name -> !name.equals("*"))
        .filter(name -> releases.stream().noneMatch(release -> release.startsWith(name + "@")))
        .map(name -> name + ": no node has it loaded with a held update")
        .toList();
  }

  /** Rolls out all that can be; fails as soon as one rollout is abandoned. */
  Map<String, Object> run(UpdateSchedule schedule) throws InterruptedException {
    check(schedule);
    Set<ComponentId> followed = new HashSet<>();
    List<String> done = new ArrayList<>();
    do {
      try {
        if (!follow(schedule, followed, done)) {
          List<Step> steps = steps(schedule);
          if (steps.stream().noneMatch(step -> step.refusal().isEmpty())) {
            List<String> skipped = new ArrayList<>(idle(schedule, steps, done));
            steps.forEach(step -> skipped.add(step.name() + ": " + step.refusal()));
            return new TreeMap<>(Map.of("done", done, "skipped", skipped));
          }
          if (isOpen(schedule)) {
            startFirst(schedule, steps).ifPresent(followed::add);
          }
        }
      } catch (UncheckedIOException e) {
        task.log("the fleet did not answer: " + e.getMessage());
      }
    } while (!task.awaitCancelled(POLL));
    throw new InterruptedException("cancelled; a rollout that has started goes on");
  }

  /** Notes the rollouts that have ended, and returns whether one is open. */
  private boolean follow(UpdateSchedule schedule, Set<ComponentId> followed, List<String> done) {
    boolean open = false;
    for (Updates.Rollout rollout : updates.rollouts()) {
      String name = rollout.component() + "@" + rollout.to();
      if (rollout.state() == Updates.State.OPEN && schedule.covers(rollout.component())) {
        open = true;
        followed.add(rollout.component());
        task.progress(0, name + ": " + rollout.reason());
      } else if (followed.remove(rollout.component())) {
        if (rollout.state() == Updates.State.ABANDONED) {
          throw new IllegalStateException(
              "the rollout of %s was abandoned: %s. Done before it: %s"
                  .formatted(name, rollout.reason(), done));
        }
        done.add(name);
      }
    }
    return open;
  }

  /** Starts the next rollout whenever the window is open and no other is in progress. */
  void serve(UpdateSchedule schedule, Duration interval) throws InterruptedException {
    check(schedule);
    do {
      try {
        if (isOpen(schedule) && !isBusy(schedule)) {
          task.progress(0, "no rollout is in progress");
          var _ = startFirst(schedule, steps(schedule));
        }
      } catch (UncheckedIOException e) {
        task.log("the fleet did not answer: " + e.getMessage());
      }
    } while (!task.awaitCancelled(interval));
  }

  /** Refuses a malformed window, and a zone that no node is in. */
  private void check(UpdateSchedule schedule) {
    isOpen(schedule);
    Set<String> known = new TreeSet<>(zones().values());
    for (String zone : schedule.zones()) {
      if (!known.contains(zone)) {
        throw new IllegalArgumentException(
            "no node is in the zone '%s'; the fleet has %s".formatted(zone, known));
      }
    }
  }

  private boolean isBusy(UpdateSchedule schedule) {
    return follow(schedule, new HashSet<>(), new ArrayList<>());
  }

  private boolean isOpen(UpdateSchedule schedule) {
    boolean open = schedule.window().isEmpty() || updates.isOpen(schedule.window());
    if (!open) {
      task.progress(0, "waiting for the window " + schedule.window());
    }
    return open;
  }

  private Optional<ComponentId> startFirst(UpdateSchedule schedule, List<Step> steps) {
    Optional<Step> next = steps.stream().filter(step -> step.refusal().isEmpty()).findFirst();
    // Another node may have started the first step while these were worked out.
    if (next.isEmpty() || isBusy(schedule)) {
      return Optional.empty();
    }
    Optional<String> refusal = updates.start(next.get().plan());
    task.log(next.get().name() + ": " + refusal.orElse("the rollout has started"));
    return refusal.isEmpty() ? Optional.of(next.get().plan().component()) : Optional.empty();
  }

  /** A step for each covered component with a held update, after those that it needs. */
  private List<Step> steps(UpdateSchedule schedule) {
    Map<NodeId, String> zoneOf = zones();
    Map<ComponentId, Step> pending = new TreeMap<>();
    updates.available().stream()
        .filter(update -> update.decision() == Updates.Decision.HELD && update.loaded())
        .filter(update -> schedule.covers(update.component()))
        .map(update -> schedule.plan(update, zoneOf))
        .sorted(
            Comparator.comparing(
                (Updates.Plan plan) -> zoneOf.getOrDefault(plan.canaries().getFirst(), ""),
                schedule.zoneOrder()))
        .map(plan -> new Step(plan, updates.refusal(plan).orElse("")))
        // Nodes with a pin have an update of their own, and can't be canaries.
        .forEach(
            step ->
                pending.merge(
                    step.plan().component(),
                    step,
                    (first, other) -> first.refusal().isEmpty() ? first : other));
    List<Step> ordered = new ArrayList<>();
    List.copyOf(pending.keySet()).forEach(component -> order(component, pending, ordered));
    return ordered;
  }

  private void order(ComponentId component, Map<ComponentId, Step> pending, List<Step> ordered) {
    Step step = pending.remove(component);
    if (step != null) {
      updates.needs(component, step.plan().to()).forEach(need -> order(need, pending, ordered));
      ordered.add(step);
    }
  }

  private Map<NodeId, String> zones() {
    return members.all().stream()
        .collect(Collectors.toMap(Members.Member::node, Members.Member::zone));
  }
}
