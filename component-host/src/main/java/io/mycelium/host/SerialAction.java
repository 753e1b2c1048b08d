package io.mycelium.host;

import java.util.concurrent.CompletableFuture;

/** Runs an action in the background, one run at a time. All who ask during a run share the next. */
final class SerialAction {
  private final Runnable action;
  private CompletableFuture<?> last = CompletableFuture.completedFuture(true);
  private boolean isWaiting;

  SerialAction(Runnable action) {
    this.action = action;
  }

  /** Completes with the end of a run that begins after this call. */
  synchronized CompletableFuture<?> request() {
    if (!isWaiting) {
      isWaiting = true;
      last = last.handleAsync((_, _) -> run(), Threads.EACH);
    }
    return last;
  }

  private boolean run() {
    synchronized (this) {
      isWaiting = false;
    }
    action.run();
    return true;
  }

  /** Completes with the end of all runs that were asked for. */
  synchronized CompletableFuture<?> ended() {
    return last.handle((_, _) -> true);
  }
}
