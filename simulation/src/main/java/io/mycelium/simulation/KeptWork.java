package io.mycelium.simulation;

import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.testbed.LoggedEvent;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The invariant that the fleet gives up no adoptable attempt whose program a machine keeps, unless
 * its wait is over or the manual names another reason.
 */
final class KeptWork {
  static final String INVARIANT = "NO_REPEATED_WORK";

  /** The components whose new attempts are programs. */
  final Set<String> components = new HashSet<>();

  private final World world;
  private final Map<LeaseHolder, Declared> declared = new HashMap<>();

  /** The journal's record of an adoptable attempt. */
  private static final class Declared {
    final Machine machine;
    final long ranBeforeMs;
    boolean paused;
    boolean restarting;

    /** Whether it was ended by something other than the crash or planned restart of its node. */
    boolean excused;

    Declared(Machine machine, long ranBeforeMs) {
      this.machine = machine;
      this.ranBeforeMs = ranBeforeMs;
    }
  }

  KeptWork(World world) {
    this.world = world;
  }

  void stored(LeaseHolder attempt, LoggedEvent event) {
    if (event.type().equals("task.adoptable")) {
      for (Machine machine : world.cluster.all()) {
        machine
            .programs
            .of(attempt)
            .ifPresent(
                program -> declared.putIfAbsent(attempt, new Declared(machine, program.ranMs())));
      }
    }
    Declared known = declared.get(attempt);
    if (known == null) {
      return;
    }
    switch (event.type()) {
      case "task.adoptable" -> known.restarting = event.fields().path("restarting").asBoolean();
      case "task.paused" -> known.paused = true;
      case "task.adopted" -> {
        known.paused = false;
        known.restarting = false;
      }
      case "task.attempt-lost" ->
          known
              .machine
              .programs
              .found(attempt)
              .ifPresent(
                  program ->
                      world.safety.require(
                          mayBeLost(known, program, event.text("reason")),
                          INVARIANT,
                          () ->
                              "%s is lost, although %s keeps it"
                                  .formatted(Safety.name(attempt), known.machine.name)));
      case "task.placed" -> declared.remove(attempt);
      default -> {}
    }
  }

  /** A lease has expired or was voided, which ends its attempt if its incarnation still runs. */
  void leaseEnded(LeaseHolder attempt, long incarnation) {
    Declared known = declared.get(attempt);
    NodeProcess process = known == null ? null : known.machine.process;
    if (known != null && process != null) {
      known.excused |= !process.dead && process.incarnation.get() == incarnation;
    }
  }

  private boolean mayBeLost(Declared known, SimulatedPrograms.Program program, String reason) {
    if (known.excused
        || reason.startsWith("moved off")
        || world.turnover.hasDeparted(known.machine.id)) {
      return true;
    }
    // The fleet leaves out up to 45 s in which the program ran, but its node did not answer.
    long ranMs = program.ranMs() - known.ranBeforeMs - 45_000;
    Duration option = program.terms.lostAfter();
    long usualMs = ranMs < 30_000 ? 0 : Math.min(ranMs, 600_000);
    long waitMs =
        Math.max(known.restarting ? 120_000 : 0, option == null ? usualMs : option.toMillis());
    // A wrong clock shortens the wait, and that for a frozen member begins before its exit.
    boolean timesAreExact =
        Stream.of(Action.CLOCK_AHEAD, Action.CLOCK_BEHIND, Action.PAUSE)
            .noneMatch(world.faults.counts()::containsKey);
    boolean isOver = !timesAreExact || world.time.millis() - program.sinceMs >= waitMs;
    return known.paused && reason.matches(".*(did not return in time|too briefly).*") && isOver;
  }
}
