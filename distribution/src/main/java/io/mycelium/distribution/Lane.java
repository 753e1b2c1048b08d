package io.mycelium.distribution;

/**
 * Whose turn a waiting task takes in a {@link FairLine}.
 *
 * @param job empty for the submitter's tasks that belong to no job
 */
public record Lane(String submitter, String job) {
  /** The lane of tasks whose submitter is unknown. */
  public static final Lane NONE = new Lane("", "");
}
