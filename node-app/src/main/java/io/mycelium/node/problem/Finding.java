package io.mycelium.node.problem;

import io.mycelium.api.ComponentId;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ProblemCode;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * A problem as a check sees it at one moment.
 *
 * @param dated whether a stored fact gives its start; else it starts when it is first found
 * @param grace how long it must last to be listed
 */
public record Finding(Problem problem, boolean dated, Duration grace) {
  private static final Duration NEVER = ChronoUnit.FOREVER.getDuration();

  /** Keeps a problem as it is if it is listed, because nothing shows that its cause has ended. */
  public static Finding unresolved(ProblemCode code, String subject) {
    return of(code, subject, "", "").ifListed();
  }

  /** The same, but it only keeps a listed problem, and begins none. */
  public Finding ifListed() {
    return after(NEVER);
  }

  boolean onlyKeeps() {
    return grace.equals(NEVER);
  }

  /** A finding without a start, which is listed at once. */
  public static Finding of(ProblemCode code, String subject, String says, String remedy) {
    return new Finding(code.of(subject, Instant.EPOCH, says, remedy), false, Duration.ZERO);
  }

  /** The same with a stored start. */
  public Finding since(Instant start) {
    return new Finding(problem.from(start), true, grace);
  }

  /** The same with a stored start, if there is one. */
  public Finding since(Optional<Instant> start) {
    return start.map(this::since).orElse(this);
  }

  /** The same, listed only once it has lasted this long. */
  public Finding after(Duration lasting) {
    return new Finding(problem, dated, lasting);
  }

  /** The same as one of a component's work. */
  public Finding of(ComponentId component) {
    return new Finding(problem.of(component.value()), dated, grace);
  }
}
