package io.mycelium.runtime.unload;

import io.mycelium.runtime.loader.SlotLoader;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Waits for the platform threads that a component's libraries started. Many libraries return from
 * their shutdown call before their threads end, and those threads still load classes.
 */
public final class EndingThreads {
  private EndingThreads() {}

  /** Interrupts the threads in the slot's code, and returns the names of those that did not end. */
  public static List<String> await(ClassLoader code, Duration atMost) throws InterruptedException {
    if (!(code instanceof SlotLoader loader)) {
      return List.of();
    }
    long deadline = System.nanoTime() + atMost.toNanos();
    List<Thread> live = of(loader);
    if (!live.isEmpty()) {
      UnloadSweep.interruptThreadsOf(Set.of(loader.getName()));
      live.stream().filter(thread -> isOwnClass(loader, thread)).forEach(Thread::interrupt);
    }
    // Listed again each time, because an ending thread may start another.
    while (!live.isEmpty() && deadline - System.nanoTime() > 0) {
      live.getFirst().join(Duration.ofNanos(deadline - System.nanoTime()));
      live = of(loader);
    }
    return live.stream().map(Thread::getName).sorted().toList();
  }

  private static List<Thread> of(SlotLoader loader) {
    return UnloadSweep.stacks().entrySet().stream()
        .filter(each -> belongs(loader, each.getKey(), each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static boolean belongs(SlotLoader loader, Thread thread, StackTraceElement[] frames) {
    // A thread of a component's own class may throw when it is asked for its loader.
    return isOwnClass(loader, thread)
        || Arrays.stream(frames).anyMatch(at -> loader.getName().equals(at.getClassLoaderName()))
        || (!(thread.getClass().getClassLoader() instanceof SlotLoader)
            && loader.equals(thread.getContextClassLoader()));
  }

  private static boolean isOwnClass(SlotLoader loader, Thread thread) {
    return loader.equals(thread.getClass().getClassLoader());
  }
}
