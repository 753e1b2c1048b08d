package io.mycelium.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks an event log against the invariants that must hold under any faults.
 *
 * <ul>
 *   <li>The attempts of a task are 1, 2, 3, …, and each begins after the one before was lost.
 *   <li>A task has one outcome at most, of its last attempt, which was not lost before. A retry
 *       clears a failure or cancellation; otherwise only a log may follow.
 *   <li>A task runs under leases that were granted to that attempt, or under a shared one, which
 *       records them unless it is lost.
 *   <li>The leases of one attempt are never alive on two nodes.
 *   <li>The generations of an instance and the incarnations of a node only grow.
 * </ul>
 */
public final class History {
  private static final long SHARED_ATTEMPT = Integer.MAX_VALUE;
  private static final long NOT_LOST = Long.MAX_VALUE;
  private static final Set<String> OUTCOMES =
      Set.of("task.succeeded", "task.failed", "task.cancelled");
  private static final Set<String> AFTER_OUTCOME = Set.of("task.submitted", "task.log-kept");
  private static final Set<String> LEASE_ENDS =
      Set.of(
          "component.lease-released",
          "component.lease-shared",
          "component.lease-superseded",
          "component.lease-expired",
          "component.lease-voided");

  private final List<String> wrong = new ArrayList<>();
  private final Map<String, TaskSoFar> tasks = new HashMap<>();
  private final Map<String, Long> generations = new HashMap<>();
  private final Map<String, Long> incarnations = new HashMap<>();
  private final Map<String, Set<String>> alive = new HashMap<>();
  private final Set<String> granted = new HashSet<>();

  /** The shared leases that have not recorded their attempts, by key. */
  private final Map<String, Share> shares = new HashMap<>();

  /** The leases that tasks have run under and that an open shared lease must record, by key. */
  private final Map<String, Unrecorded> unrecorded = new HashMap<>();

  /** The last lease that each attempt has run under, by holder. */
  private final Map<String, String> ran = new HashMap<>();

  private long position;

  /** A shared lease, and the position of its expiry or voiding. */
  private record Share(String slot, long lostAt) {}

  /** A lease, and the keys of the shared leases that it may have been granted under. */
  private record Unrecorded(JsonNode lease, Set<String> shares) {}

  /** The state of one task at the current position in the log. */
  private static final class TaskSoFar {
    private long attempt;
    private long placedAt;
    private boolean open;
    private String outcome = "";
  }

  private History() {}

  /** The violations in these events, which must be in log order; empty if there are none. */
  public static List<String> violations(List<LoggedEvent> events) {
    History history = new History();
    events.forEach(history::accept);
    return List.copyOf(history.wrong);
  }

  private void accept(LoggedEvent event) {
    position++;
    if (event.type().startsWith("task.")) {
      task(event, tasks.computeIfAbsent(event.entity(), any -> new TaskSoFar()));
      return;
    }
    switch (event.type()) {
      case "component.lease-granted" -> grant(event);
      case "component.load-started" -> grows(event, "generation", generations);
      case "node.started" -> grows(event, "incarnation", incarnations);
      default -> {
        if (LEASE_ENDS.contains(event.type())) {
          end(event);
        }
      }
    }
  }

  private void task(LoggedEvent event, TaskSoFar task) {
    long attempt = event.number("attempt");
    if (event.type().equals("task.retried")) {
      if (task.outcome.isEmpty() || task.outcome.equals("task.succeeded")) {
        tell(event, "retries a task that has not failed");
      }
      task.outcome = "";
      task.open = false;
    }
    if (!task.outcome.isEmpty() && !AFTER_OUTCOME.contains(event.type())) {
      tell(event, "comes after the outcome " + task.outcome);
    }
    switch (event.type()) {
      case "task.placed" -> {
        if (attempt != task.attempt + 1 || task.open) {
          tell(event, "begins attempt %d after %s".formatted(attempt, standing(task)));
        }
        task.attempt = attempt;
        task.placedAt = position;
        task.open = true;
      }
      case "task.adoptable", "task.paused" -> requireCurrent(event, task);
      case "task.running", "task.rebound", "task.adopted" -> {
        requireCurrent(event, task);
        for (JsonNode lease : event.fields().path("leases")) {
          if (!granted.contains(key(lease))) {
            runsUnrecorded(event, lease, task);
          }
          ran.put(holder(lease), key(lease));
        }
      }
      case "task.attempt-lost", "task.attempt-failed" -> {
        requireCurrent(event, task);
        task.open = false;
      }
      case "task.succeeded" -> {
        requireCurrent(event, task);
        task.outcome = event.type();
      }
      default -> {
        if (OUTCOMES.contains(event.type())) {
          task.outcome = event.type();
        }
      }
    }
  }

  private void requireCurrent(LoggedEvent event, TaskSoFar task) {
    if (event.number("attempt") != task.attempt || !task.open) {
      tell(event, "is of attempt %d, but %s".formatted(event.number("attempt"), standing(task)));
    }
  }

  private static String standing(TaskSoFar task) {
    return "attempt %d is %s".formatted(task.attempt, task.open ? "open" : "lost");
  }

  /** A shared lease that is lost may have granted leases only to attempts placed before that. */
  private void runsUnrecorded(LoggedEvent event, JsonNode lease, TaskSoFar task) {
    Map<String, Share> possible = new HashMap<>(shares);
    possible.values().removeIf(is -> !is.slot().equals(slot(lease)) || is.lostAt() < task.placedAt);
    if (possible.isEmpty() || !lease.path("task").asText().matches("(job|step)\\..*")) {
      tell(event, "runs under a lease that was never granted: " + lease);
      return;
    }
    requireOneNode(event, holder(lease), lease, ranUnder(lease));
    if (possible.values().stream().allMatch(is -> is.lostAt() == NOT_LOST)) {
      unrecorded.putIfAbsent(key(lease), new Unrecorded(lease, possible.keySet()));
    }
  }

  private static String key(JsonNode lease) {
    return holder(lease) + " on " + slot(lease);
  }

  private static String slot(JsonNode lease) {
    return "%s/%s generation %d"
        .formatted(
            lease.path("node").asText(),
            lease.path("component").asText(),
            lease.path("generation").asLong());
  }

  private static String holder(JsonNode lease) {
    return lease.path("task").asText() + "/" + lease.path("attempt").asLong();
  }

  private void grant(LoggedEvent event) {
    JsonNode lease = event.fields().path("lease");
    if (lease.path("attempt").asLong() == SHARED_ATTEMPT) {
      shares.put(key(lease), new Share(slot(lease), NOT_LOST));
    }
    recorded(lease, lease);
    requireOneNode(event, holder(lease), lease, ranUnder(lease).filter(unrecorded::containsKey));
    alive.computeIfAbsent(holder(lease), any -> new TreeSet<>()).add(key(lease));
  }

  /** An instance that knows an attempt no longer records other leases of it, or of earlier ones. */
  private void recorded(JsonNode attempt, JsonNode onSlot) {
    granted.add(holder(attempt) + " on " + slot(onSlot));
    unrecorded
        .values()
        .removeIf(
            is ->
                is.lease().path("task").equals(attempt.path("task"))
                    && is.lease().path("attempt").asLong() <= attempt.path("attempt").asLong()
                    && is.lease().path("node").equals(onSlot.path("node"))
                    && is.lease().path("component").equals(onSlot.path("component")));
  }

  private Stream<String> ranUnder(JsonNode attempt) {
    return Optional.ofNullable(ran.get(holder(attempt))).stream();
  }

  private void requireOneNode(
      LoggedEvent event, String holder, JsonNode onSlot, Stream<String> others) {
    String here = " on " + onSlot.path("node").asText() + "/";
    Stream.concat(alive.getOrDefault(holder, Set.of()).stream(), others)
        .filter(other -> !other.contains(here))
        .findFirst()
        .ifPresent(
            other -> tell(event, "one attempt has leases on two nodes: " + other + " and" + here));
  }

  private void end(LoggedEvent event) {
    JsonNode lease = event.fields().path("lease");
    Set<String> leases = alive.computeIfAbsent(holder(lease), any -> new TreeSet<>());
    if (!leases.remove(key(lease))) {
      tell(event, "ends a lease that is not active: " + key(lease));
    }
    if (event.type().equals("component.lease-shared")) {
      releaseShared(event, lease);
    } else if (shares.replace(key(lease), new Share(slot(lease), position)) != null) {
      unrecorded.values().removeIf(is -> is.shares().contains(key(lease)));
    }
  }

  private void releaseShared(LoggedEvent event, JsonNode shared) {
    shares.remove(key(shared));
    for (JsonNode used : event.fields().path("used")) {
      recorded(used, shared);
      requireOneNode(event, holder(used), shared, ranUnder(used));
    }
    for (Unrecorded is : unrecorded.values()) {
      if (is.shares().remove(key(shared)) && is.shares().isEmpty()) {
        tell(event, "does not record a lease that a task has run under: " + is.lease());
      }
    }
  }

  private void grows(LoggedEvent event, String field, Map<String, Long> last) {
    long number = event.number(field);
    long before = last.getOrDefault(event.entity(), 0L);
    if (number <= before) {
      tell(event, "%s %d after %d".formatted(field, number, before));
    }
    last.put(event.entity(), number);
  }

  private void tell(LoggedEvent event, String what) {
    wrong.add(
        "%s#%d %s (%d): %s"
            .formatted(event.entity(), event.number(), event.type(), event.ordering(), what));
  }
}
