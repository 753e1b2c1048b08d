package io.mycelium.node.gateway;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Decides when the entity of one session's worker is asked whether the worker is lost, replaced or
 * drained. The entity announces its changes, but an announcement can be lost. Thread-safe.
 *
 * <p>INVARIANT: one question at a time, so that an old answer can't follow a newer one.
 */
public final class StandingChecks {
  /** A question that is wanted without an announcement waits for one of so many ticks. */
  static final int RETRY_TICKS = 4;

  /** A multiple of {@link #RETRY_TICKS}, and shorter than an idle entity stays in memory. */
  static final int RECONCILE_TICKS = 60;

  private final Supplier<CompletionStage<?>> check;
  private int turn;
  private boolean wanted;
  private boolean asking;

  /** {@code check} asks and applies the answer; {@code turn} spreads sessions over the ticks. */
  public StandingChecks(Supplier<CompletionStage<?>> check, int turn) {
    this.check = check;
    this.turn = Math.floorMod(turn, RECONCILE_TICKS);
  }

  /** Asks now, or after the question that is under way. */
  public void changed() {
    synchronized (this) {
      wanted = true;
    }
    askIfWanted();
  }

  /** Counts a tick; with {@code doubt}, an announcement may have been missed. */
  public void tick(boolean doubt) {
    synchronized (this) {
      turn = (turn + 1) % RECONCILE_TICKS;
      wanted |= doubt || turn == 0;
      if (turn % RETRY_TICKS != 0) {
        return;
      }
    }
    askIfWanted();
  }

  private void askIfWanted() {
    synchronized (this) {
      if (asking || !wanted) {
        return;
      }
      asking = true;
      wanted = false;
    }
    var _ = check.get().whenComplete((_, failure) -> ended(failure == null));
  }

  private void ended(boolean answered) {
    synchronized (this) {
      asking = false;
      wanted |= !answered;
    }
    if (answered) {
      askIfWanted();
    }
  }
}
