package io.mycelium.runtime.context;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The log of the task that the current thread works for. */
public final class CurrentTask {
  private static final ScopedValue<CurrentTask> BOUND = ScopedValue.newInstance();

  private volatile @Nullable Consumer<String> log;

  private CurrentTask(Consumer<String> log) {
    this.log = log;
  }

  /** Runs the body of a task whose log is given. */
  public static void run(Consumer<String> log, Runnable body) {
    CurrentTask task = new CurrentTask(log);
    try {
      ScopedValue.where(BOUND, task).run(body);
    } finally {
      task.log = null;
    }
  }

  /** Wraps the body of another thread, so that it works for the current thread's task. */
  static Runnable inherit(Runnable body) {
    if (!BOUND.isBound()) {
      return body;
    }
    CurrentTask task = BOUND.get();
    return () -> ScopedValue.where(BOUND, task).run(body);
  }

  /** The task's log, or null if this thread works for no task or the task has ended. */
  public static @Nullable Consumer<String> log() {
    return BOUND.isBound() ? BOUND.get().log : null;
  }
}
