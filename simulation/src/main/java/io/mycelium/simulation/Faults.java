package io.mycelium.simulation;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Injects the faults of a scenario, and counts those that have had an effect, each once. */
final class Faults {
  private final World world;
  private final Map<Action, List<Armed>> armed = new EnumMap<>(Action.class);
  private final Map<Action, Integer> counts = new EnumMap<>(Action.class);

  /** A fault that waits for messages or calls to hit. */
  private static final class Armed {
    private final Step step;
    private final int maxHits;
    private int hits;

    Armed(Step step, int maxHits) {
      this.step = step;
      this.maxHits = maxHits;
    }
  }

  Faults(World world) {
    this.world = world;
  }

  Map<Action, Integer> counts() {
    return counts;
  }

  void inject(Step step) {
    switch (step.action()) {
      case LOSE, DELAY, REPEAT, REORDER, FAIL_WRITE, UNSURE_WRITE, FAIL_LOAD, FAIL_FETCH ->
          arm(step, step.number());
      case CRASH_AT_WRITE -> arm(step, 1);
      case STORE_AWAY, SLOW_STORE -> arm(step, Integer.MAX_VALUE);
      case MOVE_SHARDS, PASSIVATE -> countIf(world.sharding.stopEntities(step), step);
      case POWER_OFF_ALL -> countIf(world.cluster.powerOffAll(step.endMs()), step);
      case FULL_DISK, BUSY_NODE -> {
        arm(step, Integer.MAX_VALUE);
        world.cluster.machine(step.subject()).reportLate(step);
      }
      case DROP_LINKS -> countIf(dropLinks(step), step);
      case REPLACE_WORKER -> countIf(world.turnover.replace(step), step);
      default ->
          world
              .cluster
              .machine(step.subject())
              .running()
              .ifPresent(process -> countIf(injectInto(process, step), step));
    }
  }

  private boolean injectInto(NodeProcess process, Step step) {
    Machine machine = process.machine;
    switch (step.action()) {
      case CRASH -> process.exit("crashes");
      case POWER_OFF -> process.powerOff(step.endMs());
      case DESTROY -> {
        return world.cluster.destroy(process);
      }
      case RESTART -> {
        if (step.number() > 1 && !machine.programs.attempts().isEmpty()) {
          process.restart();
        } else {
          process.stopOrderly();
        }
      }
      case PAUSE -> process.pause(step.forMs());
      case PARTITION -> machine.cutUntilMs = Math.max(machine.cutUntilMs, step.endMs());
      case CLOCK_AHEAD, CLOCK_BEHIND -> {
        long stepMs =
            (step.action() == Action.CLOCK_AHEAD ? 1_000L : -1_000L)
                * step.number()
                * step.number();
        machine.clockOffsetMs += stepMs;
        world.time.afterMs(step.forMs(), () -> machine.clockOffsetMs -= stepMs);
      }
      case MEMORY_PRESSURE -> {
        process.slots.growUntil(step.endMs());
        return !process.slots.loaded.isEmpty();
      }
      case KILL_SLOT -> {
        return process.slots.kill(step.number());
      }
      default -> throw new IllegalArgumentException(step + " is no fault of a node");
    }
    return true;
  }

  /** A proxy ends all workers' links, again and again until the step is over. */
  private boolean dropLinks(Step step) {
    long nowMs = world.time.millis();
    long refusedUntilMs = step.number() > 3 ? step.endMs() : nowMs + world.time.draw(0, 5_000);
    boolean dropped = false;
    for (NodeProcess agent : world.cluster.agents()) {
      dropped |= agent.worker != null && agent.worker.drop(step.number() % 2 == 0, refusedUntilMs);
    }
    long pauseMs = 1_000 + world.time.draw(0, 20_000);
    if (nowMs + pauseMs < step.endMs()) {
      world.time.afterMs(pauseMs, () -> dropLinks(step));
    }
    return dropped;
  }

  private void arm(Step step, int maxHits) {
    Armed fault = new Armed(step, maxHits);
    List<Armed> ofAction = armed.computeIfAbsent(step.action(), _ -> new ArrayList<>());
    ofAction.add(fault);
    world.time.afterMs(step.forMs(), () -> ofAction.remove(fault));
  }

  boolean isArmed(Action action) {
    return !armed.getOrDefault(action, List.of()).isEmpty();
  }

  /** The fault of this kind that hits the named message, event or node now. */
  Optional<Step> hit(Action action, String name) {
    for (Armed fault : armed.getOrDefault(action, List.of())) {
      if (fault.hits < fault.maxHits && fault.step.concerns(name)) {
        countIf(fault.hits++ == 0, fault.step);
        if (!name.isEmpty()) {
          world.story.note("! " + action.text() + " " + name);
        }
        return Optional.of(fault.step);
      }
    }
    return Optional.empty();
  }

  private void countIf(boolean tookEffect, Step step) {
    if (tookEffect) {
      counts.merge(step.action(), 1, Integer::sum);
    }
  }
}
