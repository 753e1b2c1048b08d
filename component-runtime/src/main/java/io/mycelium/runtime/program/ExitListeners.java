package io.mycelium.runtime.program;

import io.mycelium.api.Registration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The listeners for a program's exit. Each is called once, and at once if it has already exited.
 */
public final class ExitListeners {
  private final CompletableFuture<Integer> exit;
  private final Set<Consumer<Integer>> listeners = ConcurrentHashMap.newKeySet();

  /**
   * @param exit completes with the exit status
   */
  public ExitListeners(CompletableFuture<Integer> exit) {
    this.exit = exit;
    var _ = exit.thenAccept(status -> listeners.forEach(each -> tell(each, status)));
  }

  public Registration add(Consumer<Integer> listener) {
    listeners.add(listener);
    if (exit.isDone()) {
      tell(listener, exit.join());
    }
    return () -> listeners.remove(listener);
  }

  /**
   * Calls a listener only once, since one that is added during the exit is reached by two threads.
   */
  private void tell(Consumer<Integer> listener, int status) {
    if (listeners.remove(listener)) {
      listener.accept(status);
    }
  }
}
