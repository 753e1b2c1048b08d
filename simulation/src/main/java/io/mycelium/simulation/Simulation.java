package io.mycelium.simulation;

import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** One run of a scenario: its steps, the recovery of the fleet, and the end of all work. */
final class Simulation {
  /** Above the longest backoff, and below the limits that would end a stuck attempt. */
  private static final long SETTLE_MS = Duration.ofMinutes(7).toMillis();

  /** Under a wrong clock any program may look old, and the fleet then waits ten minutes for it. */
  private static final long WRONG_CLOCK_SETTLE_MS = Duration.ofMinutes(11).toMillis();

  static {
    CrashWatch.install();
  }

  private final World world;

  /** The result of a run; {@code faults} counts those that had an effect. */
  record Result(
      Scenario scenario,
      Optional<Violation> violation,
      Map<Action, Integer> faults,
      long virtualMs,
      Story story) {}

  private Simulation(World world) {
    this.world = world;
  }

  static Result run(Scenario scenario) {
    World world = new World(scenario);
    try {
      ScopedValue.where(World.CURRENT, world).run(() -> new Simulation(world).play(scenario));
    } finally {
      world.threads.close();
      world.folders.close();
    }
    return new Result(
        scenario,
        world.safety.violation(),
        world.faults.counts(),
        world.time.millis(),
        world.story);
  }

  /** The runs of consecutive seeds, in their order; each run has a thread of its own. */
  static Iterator<Result> runsFrom(long seed, int atOnce, boolean withWorkers) {
    return Stream.iterate(seed, last -> last + 1)
        .gather(Gatherers.mapConcurrent(atOnce, each -> run(Scenario.of(each, withWorkers))))
        .iterator();
  }

  private void play(Scenario scenario) {
    var _ = world.system();
    Workload workload = new Workload(world);
    world.cluster.start();
    for (Step step : scenario.steps()) {
      Consumer<Step> taker = step.action().isFault() ? world.faults::inject : workload::request;
      world.time.afterMs(
          step.atMs(),
          () -> {
            world.story.note("> " + step);
            taker.accept(step);
          });
    }
    pass(scenario.endMs() / 1_000 + 5);
    world.time.every(null, 5_000, workload::resumeNodes);
    await("the faults are over", () -> {}, Liveness::notWhole);
    await("all work is told to end", workload::finish, Liveness::notIdle);
    FinalChecks checks = new FinalChecks(world);
    await("the fleet is idle", checks::askInstances, Liveness::notEmpty);
    if (scenario.steps().stream().anyMatch(step -> step.action() == Action.SEAL)) {
      await("old events are removed", () -> world.sealing.start(0, _ -> {}), Liveness::notAnswered);
      var _ = world.sharding.stopEntities(new Step(0, Action.PASSIVATE, "*", 1, 1));
    }
    await("all members read the secrets", world.secrets::readAll, Liveness::notAnswered);
    await(
        "all entities are compared with their replays", checks::askEntities, Liveness::notAnswered);
    if (isSound()) {
      checks.checkLog();
      Step last = new Step(world.time.millis(), Action.TASK, "app", 1, 1);
      await("a last task runs without faults", () -> workload.request(last), Liveness::notAnswered);
      pass(1);
      checks.checkFlawless(Workload.idOf(last));
    }
  }

  private void await(String phase, Runnable start, Function<World, Optional<Violation>> lack) {
    if (!isSound()) {
      return;
    }
    world.story.note(phase);
    start.run();
    boolean clockWasWrong =
        Stream.of(Action.CLOCK_AHEAD, Action.CLOCK_BEHIND)
            .anyMatch(world.faults.counts()::containsKey);
    long deadlineMs = world.time.millis() + (clockWasWrong ? WRONG_CLOCK_SETTLE_MS : SETTLE_MS);
    while (isSound() && world.time.millis() < deadlineMs && lack.apply(world).isPresent()) {
      pass(5);
    }
    lack.apply(world).ifPresent(world.safety::broken);
  }

  private void pass(long seconds) {
    for (long second = 0; second < seconds && isSound(); second++) {
      if (!world.time.passSecond()) {
        world.safety.broken(new Violation("NO_CRASH", "actors exchange messages in a loop"));
      }
    }
  }

  private boolean isSound() {
    return world.safety.violation().isEmpty();
  }
}
