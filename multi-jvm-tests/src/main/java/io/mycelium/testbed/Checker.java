package io.mycelium.testbed;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/** The invariants that a fleet must satisfy once all faults are undone and all tasks ended. */
public enum Checker {
  /** Each task that was accepted, and each outcome that a client was told, is in the log. */
  NOTHING_LOST(LogChecks::lost),
  /** Each accepted task has exactly one outcome, and one more for each retry. */
  ONE_OUTCOME(LogChecks::outcomes),
  /** The log has no effect of an outdated attempt, incarnation or term. */
  NO_STALE_EFFECT(LogChecks::stale),
  /** Each instance counts exactly the leases that the log leaves open, and those are in use. */
  REFERENCE_COUNTS(StateChecks::references),
  /** No term is given twice, and no role is granted while all sclerotia still hold theirs. */
  ONE_HOLDER(LogChecks::holders),
  /** A replay of the log gives the state that the entities have. */
  REPLAY(StateChecks::replay),
  /** Each node sees all nodes up, with the same incarnations and kinds as the others see. */
  CONVERGENCE(StateChecks::convergence);

  @SuppressWarnings("ImmutableEnumChecker") // References to static methods.
  private final Function<Observation, List<String>> check;

  Checker(Function<Observation, List<String>> check) {
    this.check = check;
  }

  /** The violations of this invariant; empty if there are none. */
  public List<String> violations(Observation fleet) {
    return check.apply(fleet);
  }

  /** The violations of all invariants, each prefixed with the checker's name. */
  public static List<String> all(Observation fleet) {
    List<String> wrong = new ArrayList<>();
    for (Checker checker : values()) {
      checker.violations(fleet).forEach(line -> wrong.add(checker + ": " + line));
    }
    return wrong;
  }

  /**
   * Polls a fleet until no checker finds a violation, since a fleet needs time to settle.
   *
   * @return the violations that remained at the timeout
   */
  public static List<String> awaitAll(Supplier<Observation> fleet, Duration limit) {
    AtomicReference<List<String>> wrong = new AtomicReference<>(List.of());
    try {
      Waiting.awaitTrue(
          "a fleet that passes all checkers",
          limit,
          () -> wrong.updateAndGet(_ -> all(fleet.get())).isEmpty());
    } catch (FleetException e) {
      if (wrong.get().isEmpty()) {
        throw e;
      }
    }
    return wrong.get();
  }
}
