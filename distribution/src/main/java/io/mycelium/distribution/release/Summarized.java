package io.mycelium.distribution.release;

/**
 * The latest summary of a log.
 *
 * @param index the index of the summary
 * @param last the last statement that it covers
 */
public record Summarized(long index, long last) {
  /** The root has signed none. */
  public static final Summarized NONE = new Summarized(0, 0);
}
