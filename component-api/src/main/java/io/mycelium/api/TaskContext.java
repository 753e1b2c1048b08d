package io.mycelium.api;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** One attempt at one task, as the component sees it. Safe for use by several threads. */
public interface TaskContext {
  /** The most bytes that a result may have. */
  int MAX_RESULT_BYTES = 64 * 1024;

  /** The most bytes that an input may have. */
  int MAX_INPUT_BYTES = 64 * 1024;

  /** The most bytes that a status may have as JSON. Since API 0.1.1. */
  int MAX_STATUS_BYTES = 4 * 1024;

  /** The task. */
  TaskId task();

  /**
   * The number of this attempt, from 1. The node's reports about the attempt carry this number, but
   * the component's own writes do not. The key-value store detects a stale writer by the entry's
   * version, and a superseded node process by its incarnation (start number).
   */
  long attempt();

  /** The name of the operation to run, for example {@code search}. */
  String operation();

  /** The input, at most {@link #MAX_INPUT_BYTES} bytes, by convention JSON. */
  byte[] input();

  /**
   * The folder that holds the task's input files, read-only and under their names. It is deleted
   * after the attempt. Since API 0.1.1.
   *
   * @throws UnsupportedOperationException in a test double that does not implement it
   */
  default Path inputs() {
    throw new UnsupportedOperationException("this context has no input files");
  }

  /**
   * The folder for output files, which must be closed when the operation returns. They are then
   * stored in the fleet, and the folder is deleted. The task fails if they break the rules of
   * {@link FileNames}. Since API 0.1.1.
   *
   * @throws UnsupportedOperationException in a test double that does not implement it
   */
  default Path outputs() {
    throw new UnsupportedOperationException("this context has no output files");
  }

  /**
   * The free TCP port that the node has chosen for this attempt, which should listen there on
   * 127.0.0.1. An operation that runs as a health check gets the port of the attempt that it
   * checks. Since API 0.1.1.
   *
   * @throws IllegalStateException if the component declares no health check for the operation
   */
  default int port() {
    throw new IllegalStateException("this context has no port");
  }

  /**
   * Reports the task's progress. Reports are throttled: only the last of each interval is kept.
   *
   * @param fraction from 0 to 1
   * @param message human-readable, cut at 256 characters
   */
  void progress(double fraction, String message);

  /**
   * Replaces the task's structured status, which callers read as a JSON object while the attempt
   * runs. It is throttled like progress and is not stored; an empty map clears it. Since API 0.1.1.
   * The default implementation, which only test doubles use, discards the status.
   *
   * @param status each value is a string, a finite number, a boolean or a list of strings
   * @throws IllegalArgumentException for any other value, or above {@link #MAX_STATUS_BYTES}
   */
  default void status(Map<String, ?> status) {}

  /** Appends a line to the log of the task, cut at 4,096 characters. */
  void log(String line);

  /** Whether the task was told to stop; if so, its thread was also interrupted. */
  boolean cancelled();

  /**
   * Waits until the task is told to stop.
   *
   * @return false if the timeout passed first
   */
  boolean awaitCancelled(Duration atMost) throws InterruptedException;
}
