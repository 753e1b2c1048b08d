package io.mycelium.cli.exec;

import io.mycelium.fleet.operator.RefusedException;

/** An action that runs if a signal ends the process before the hook is closed. */
record ExitHook(Thread thread) implements AutoCloseable {
  static ExitHook of(Runnable action) {
    Thread thread = Thread.ofPlatform().unstarted(action);
    try {
      Runtime.getRuntime().addShutdownHook(thread);
    } catch (IllegalStateException e) {
      throw new RefusedException("the command was stopped", e);
    }
    return new ExitHook(thread);
  }

  /** Whether Ctrl-C ends the process. The JDK's thread for the signal waits while hooks run. */
  static boolean isInterrupt() {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(each -> each.getName().equals("SIGINT handler"));
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(thread);
    } catch (IllegalStateException _) {
      // The process is exiting, and the action runs.
    }
  }
}
