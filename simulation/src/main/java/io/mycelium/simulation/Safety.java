package io.mycelium.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.task.TaskState;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.testbed.LoggedEvent;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The invariants that hold at every moment, also during faults. */
final class Safety {
  static final String SUCCEEDS = "succeeds";
  static final String NO_ROOM = "has no room for its outputs";

  /** How long a task waits for the end of an attempt that it has given up. */
  private static final long STOP_LIMIT_MS = 120_000;

  private final World world;
  private final Set<LeaseHolder> started = new HashSet<>();
  private final Set<LeaseHolder> succeeded = new HashSet<>();
  private final Set<LeaseHolder> expired = new HashSet<>();
  private final Map<LeaseHolder, Long> givenUpAtMs = new HashMap<>();
  private final Map<LeaseHolder, Long> outOfRoomAtMs = new HashMap<>();
  private final Map<LeaseHolder, Long> startedByWriter = new HashMap<>();
  private final Map<Long, WitnessSet> witnesses = new HashMap<>();
  private final Map<String, Instant> scheduledThrough = new HashMap<>();
  private Optional<Violation> first = Optional.empty();

  Safety(World world) {
    this.world = world;
  }

  Optional<Violation> violation() {
    return first;
  }

  void broken(Violation violation) {
    if (first.isEmpty()) {
      first = Optional.of(violation);
      world.story.note("BROKEN " + violation);
    }
  }

  void require(boolean holds, String invariant, Supplier<String> detail) {
    if (!holds) {
      broken(new Violation(invariant, detail.get()));
    }
  }

  void starts(LeaseHolder attempt, NodeProcess process) {
    world.story.note(name(attempt) + " runs on " + process.machine.name);
    require(started.add(attempt), "RUNS_ONCE", () -> name(attempt) + " runs again");
    runsAlone(attempt, process);
  }

  void resumes(LeaseHolder attempt, NodeProcess process) {
    world.story.note(name(attempt) + " resumes on " + process.machine.name);
    runsAlone(attempt, process);
  }

  private void runsAlone(LeaseHolder attempt, NodeProcess process) {
    if (process.removed) {
      return;
    }
    world.cluster.agents().stream()
        .filter(member -> !member.dead)
        .flatMap(member -> member.slots.running())
        .filter(other -> other.task().equals(attempt.task()))
        .forEach(
            other ->
                require(
                    mayOverlap(other.attempt() < attempt.attempt() ? other : attempt),
                    "NO_OVERLAP",
                    () -> name(attempt) + " runs beside attempt " + other.attempt()));
  }

  private boolean mayOverlap(LeaseHolder earlier) {
    long now = world.time.millis();
    return now - givenUpAtMs.getOrDefault(earlier, now) >= STOP_LIMIT_MS;
  }

  void ends(LeaseHolder attempt, String how) {
    world.story.note(name(attempt) + " " + how);
    if (how.equals(SUCCEEDS)) {
      succeeded.add(attempt);
    } else if (how.equals(NO_ROOM)) {
      outOfRoomAtMs.put(attempt, world.time.millis());
    }
  }

  /** The task has left the journal, so its id may name a new one. */
  void forget(TaskId task) {
    Stream.of(
            started,
            succeeded,
            expired,
            givenUpAtMs.keySet(),
            outOfRoomAtMs.keySet(),
            startedByWriter.keySet())
        .forEach(attempts -> attempts.removeIf(attempt -> attempt.task().equals(task)));
  }

  void unloads(Wanted slot, NodeProcess process) {
    String instance = new InstanceId(process.machine.id, slot.component()).toString();
    require(
        world.journal.instances.of(instance).refCount(slot.generation()) == 0,
        "REFERENCE_COUNTS",
        () -> "%s unloads the leased generation %s".formatted(instance, slot.generation()));
  }

  void witnessed(String by, WitnessSet set) {
    WitnessSet known = witnesses.computeIfAbsent(set.serial(), _ -> set);
    require(
        known.equals(set),
        "ONE_WITNESS_SET",
        () -> "%s follows %s, others %s".formatted(by, set, known));
  }

  void stored(LoggedEvent event, long writer) {
    String id = event.entity().substring(event.entity().indexOf('|') + 1);
    if (event.type().startsWith("task.") && event.number("attempt") > 0) {
      ofAttempt(new LeaseHolder(new TaskId(id), event.number("attempt")), event, writer);
    } else if (Set.of("component.lease-expired", "component.lease-voided").contains(event.type())) {
      JsonNode lease = event.fields().path("lease");
      LeaseHolder holder =
          new LeaseHolder(new TaskId(lease.path("task").asText()), lease.path("attempt").asLong());
      world.keptWork.leaseEnded(holder, lease.path("incarnation").asLong());
      if (event.type().equals("component.lease-expired")) {
        expired.add(holder);
      }
      // The program is never yanked or rolled back.
      require(
          !id.endsWith("/" + SimulatedReleases.PROGRAM)
              || !event.text("reason").contains("to drain"),
          "NO_WASTED_ATTEMPT",
          () -> "a new version has interrupted a program: " + event.text("reason"));
    } else if (event.type().startsWith("fleet.witnesses-")) {
      witnessed("the supervisor", world.journal.fleet.of(id).roles().witnesses().current());
    } else if (event.type().startsWith("schedule.")) {
      ofSchedule(id, event);
    }
  }

  private void ofAttempt(LeaseHolder attempt, LoggedEvent event, long writer) {
    String reason = event.text("reason");
    world.keptWork.stored(attempt, event);
    TaskState state = world.journal.tasks.of(attempt.task().value());
    if (!(state instanceof TaskState.Running || state instanceof TaskState.Paused)
        && startedByWriter.containsKey(attempt)) {
      givenUpAtMs.putIfAbsent(attempt, world.time.millis());
    }
    switch (event.type()) {
      case "task.running" -> startedByWriter.put(attempt, writer);
      case "task.placed" -> ofItem(attempt.task().value());
      case "task.failed", "task.attempt-failed" -> {
        if (reason.equals(NO_ROOM)) {
          ofFullDisk(attempt, event.type().equals("task.failed"));
        }
      }
      case "task.succeeded" ->
          require(
              succeeded.contains(attempt),
              "ONE_OUTCOME",
              () -> name(attempt) + " has not succeeded, as the log says");
      case "task.attempt-lost" ->
          require(
              !reason.startsWith("unknown to the runner")
                  || startedByWriter.getOrDefault(attempt, 0L) != writer
                  || expired.contains(attempt),
              "NO_WASTED_ATTEMPT",
              () -> name(attempt) + " is lost for want of a message");
      default -> {}
    }
  }

  private void ofFullDisk(LeaseHolder attempt, boolean ended) {
    TaskState.Order order =
        ((TaskState.Known) world.journal.tasks.of(attempt.task().value())).order();
    boolean isFree = !ended && !Objects.requireNonNull(order.failure()).usesRetry();
    if (isFree || order.body().work().requirements().node() != null) {
      return;
    }
    long atMs = outOfRoomAtMs.getOrDefault(attempt, 0L);
    for (NodeProcess other : world.cluster.agents()) {
      require(
          other.machine.wasFull
              || world.cluster.members.stream()
                  .anyMatch(
                      is -> is.view.eligibleSinceMs.getOrDefault(other.machine.id, atMs) >= atMs),
          "ROOM_IS_USED",
          () -> "%s fails, although %s has room".formatted(name(attempt), other.machine.name));
    }
  }

  private void ofItem(String task) {
    require(
        !(TaskOrigin.claimedBy(new TaskId(task)) instanceof TaskOrigin.OfJob item)
            || world.journal.jobs.open.contains(item.job()),
        "JOB_COUNTS",
        () -> task + " is placed after the end of its job");
  }

  /** All schedules are due each minute. */
  private void ofSchedule(String name, LoggedEvent event) {
    Instant through = world.journal.schedules.of(name).through();
    Instant before = Objects.requireNonNullElse(scheduledThrough.put(name, through), through);
    String run = event.text("run");
    if (event.type().equals("schedule.run-due")) {
      String next = new ScheduleName(name).run(before.plusSeconds(60));
      require(run.equals(next), "DUE_ONCE", () -> "%s is due instead of %s".formatted(run, next));
    } else if (event.type().equals("schedule.run-ended")) {
      require(
          world.journal.tasks.of(run) instanceof TaskState.Ended,
          "DUE_ONCE",
          () -> run + " has ended without its task");
    }
  }

  static String name(LeaseHolder attempt) {
    return "attempt " + attempt.attempt() + " of " + attempt.task();
  }
}
