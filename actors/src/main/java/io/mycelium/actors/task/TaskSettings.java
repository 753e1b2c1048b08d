package io.mycelium.actors.task;

import java.time.Duration;

/**
 * The intervals and time limits of tasks.
 *
 * @param tick how often leases are renewed, missing answers asked for again and limits checked
 * @param placeRetry how often a waiting task looks for a node when the view does not change
 * @param leaseAgain how soon a lost lease is asked for again; an instance waits a second before it
 *     reloads a slot that has died, and a call waits longer than that for its provider
 * @param prepareLimit how long an attempt may fetch, verify and load its components; that is also
 *     how long it may run without one of its dependencies
 * @param cancelGrace how long an attempt may take to stop when it is cancelled
 * @param idle how long an ended task stays in memory if it still awaits a lease or holds log lines
 */
public record TaskSettings(
    Duration tick,
    Duration placeRetry,
    Duration leaseAgain,
    Duration prepareLimit,
    Duration cancelGrace,
    Duration idle) {
  /** The settings of every node. */
  public static final TaskSettings DEFAULTS =
      new TaskSettings(
          Duration.ofSeconds(5),
          Duration.ofSeconds(5),
          Duration.ofSeconds(1),
          Duration.ofMinutes(15),
          Duration.ofSeconds(30),
          Duration.ofMinutes(1));

  /** Refuses values that are not positive. */
  public TaskSettings {
    require("tick", tick);
    require("placeRetry", placeRetry);
    require("leaseAgain", leaseAgain);
    require("prepareLimit", prepareLimit);
    require("cancelGrace", cancelGrace);
    require("idle", idle);
  }

  private static void require(String name, Duration value) {
    if (!value.isPositive()) {
      throw new IllegalArgumentException("%s is %s, must be more than 0".formatted(name, value));
    }
  }
}
