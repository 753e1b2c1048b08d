package io.mycelium.simulation;

import java.util.List;
import java.util.function.IntConsumer;

/** Removes steps from a failing scenario for as long as the same invariant breaks. */
final class Shrinker {
  private Simulation.Result smallest;

  private Shrinker(Simulation.Result failed) {
    this.smallest = failed;
  }

  /** A run that needs each of its steps to fail; {@code progress} is told how many are left. */
  static Simulation.Result shrink(Simulation.Result failed, IntConsumer progress) {
    Shrinker shrinker = new Shrinker(failed);
    shrinker.tryWithout(shrinker.steps());
    for (Action action : Action.values()) {
      shrinker.tryWithout(
          shrinker.steps().stream().filter(step -> step.action() == action).toList());
    }
    for (int size = shrinker.steps().size() / 2; size > 1; size /= 2) {
      progress.accept(shrinker.steps().size());
      shrinker.removeEach(size);
    }
    do {
      progress.accept(shrinker.steps().size());
    } while (shrinker.removeEach(1));
    return shrinker.smallest;
  }

  private List<Step> steps() {
    return smallest.scenario().steps();
  }

  private boolean removeEach(int size) {
    List<Step> all = steps();
    for (int end = all.size(); end > 0; end -= size) {
      tryWithout(all.subList(Math.max(0, end - size), end));
    }
    return steps().size() < all.size();
  }

  private void tryWithout(List<Step> some) {
    if (some.isEmpty()) {
      return;
    }
    Simulation.Result tried =
        Simulation.run(
            smallest
                .scenario()
                .with(steps().stream().filter(step -> !some.contains(step)).toList()));
    if (tried
        .violation()
        .map(Violation::invariant)
        .equals(smallest.violation().map(Violation::invariant))) {
      smallest = tried;
    }
  }
}
