package io.mycelium.api;

import java.time.Duration;
import java.util.Optional;

/**
 * The entry point of a component. Implement it in one public class with a public no-argument
 * constructor, and name that class in the manifest. The node creates one object per slot (one
 * loaded version on one node).
 *
 * <p>The node calls {@link #start} once; {@link #run} any number of times, concurrently, each on
 * its own virtual thread; {@link #defer} in between; and {@link #stop} once, after the last run has
 * ended or passed its deadline. All methods may block. After {@link #stop}, the node closes every
 * resource obtained from the context, so a component that uses only its context leaks nothing.
 */
public interface Component {
  /** The version of this API; the API range in a component's manifest must contain it. */
  Version API_VERSION = Version.parse("0.1.4");

  /** The longest time by which one call of {@link #defer} can postpone an update. */
  Duration MAX_DEFER = Duration.ofSeconds(60);

  /** The longest total time by which calls of {@link #defer} can postpone an update. */
  Duration MAX_DEFER_TOTAL = Duration.ofMinutes(10);

  /**
   * Initializes the component; no task runs before this method returns. If it exceeds the node's
   * start timeout, the thread is interrupted and the load fails.
   *
   * @throws Exception if the component can't work on this node; the operator sees the message
   */
  void start(ComponentContext context) throws Exception;

  /**
   * Runs one task and returns its result. A task that runs until it is cancelled waits for {@link
   * TaskContext#cancelled} or for an interrupt.
   *
   * @return the result, at most {@link TaskContext#MAX_RESULT_BYTES} bytes
   * @throws TaskFailedException if the task has failed for a reason that has a code
   * @throws Exception if the task has failed otherwise; the message becomes its outcome
   */
  byte[] run(TaskContext task) throws Exception;

  /**
   * Lets the component postpone its replacement by a newer version. The node calls this method
   * while tasks hold this version, before it loads the newer one, and again when the returned delay
   * has passed. It is called only if the component overrides it.
   *
   * <p>Each delay is capped at {@link #MAX_DEFER}. {@link #MAX_DEFER_TOTAL} after the first one,
   * the node replaces the version without asking. An exception, or no answer within two seconds,
   * means no delay. The method is not called for a downgrade, if this release was yanked, or if the
   * newer version is pinned.
   *
   * @param next the version that would replace this one
   * @return how long to postpone the update; empty to allow it now
   */
  default Optional<Duration> defer(Version next) throws Exception {
    return Optional.empty();
  }

  /**
   * Releases the resources that {@link #start} acquired outside the context. If it exceeds the
   * node's stop timeout, the thread is interrupted and the unload continues.
   */
  default void stop() throws Exception {}
}
