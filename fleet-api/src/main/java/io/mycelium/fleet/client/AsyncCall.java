package io.mycelium.fleet.client;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/** A blocking call on a virtual thread, which is interrupted if its future ends first. */
final class AsyncCall<T> extends FutureTask<T> {
  private final CompletableFuture<T> future = new CompletableFuture<>();

  private AsyncCall(Callable<T> call) {
    super(call);
  }

  static <T> CompletableFuture<T> start(Callable<T> call) {
    AsyncCall<T> running = new AsyncCall<>(call);
    var _ = running.future.whenComplete((_, _) -> running.cancel(true));
    Thread.startVirtualThread(running);
    return running.future;
  }

  @Override
  protected void done() {
    if (state() == State.SUCCESS) {
      future.complete(resultNow());
    } else if (state() == State.FAILED) {
      future.completeExceptionally(exceptionNow());
    }
  }
}
