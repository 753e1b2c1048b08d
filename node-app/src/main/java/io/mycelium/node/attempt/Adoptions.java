package io.mycelium.node.attempt;

import io.mycelium.actors.instance.AdoptionTerms;
import io.mycelium.runtime.Adoptable;
import io.mycelium.runtime.AttemptSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * The parts with which a node lets programs outlive its JVM.
 *
 * @param leases the folder of its leases
 * @param maxPause the longest pause, unless a task's {@code lost-after} is longer
 */
public record Adoptions(KeptAttempts kept, Path leases, Duration maxPause) {

  /**
   * The node's side of an attempt. A program that may hold a lock is not paused for longer than the
   * fleet waits for it.
   */
  Adoptable adoptable(AttemptSpec.Adoption adoption, int port, LongSupplier loggedLines) {
    AdoptionTerms fleet = new AdoptionTerms(adoption.lostAfter(), null);
    Duration longest =
        Collections.max(List.of(maxPause, Objects.requireNonNullElse(fleet.lostAfter(), maxPause)));
    UnaryOperator<Duration> locking =
        ran ->
            Collections.min(
                List.of(
                    longest,
                    Collections.max(List.of(AdoptionTerms.RESTART_WAIT, fleet.waitAfter(ran)))));
    return new Adoptable(
        leases,
        new Adoptable.Pause(longest, longest),
        new Adoptable.Pause(locking.apply(Duration.ZERO), locking.apply(longest)),
        port,
        loggedLines);
  }
}
