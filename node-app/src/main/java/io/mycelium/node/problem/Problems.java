package io.mycelium.node.problem;

import io.mycelium.fleet.api.Problem;
import java.util.List;
import java.util.function.Supplier;

/** The problems of the fleet as this member sees them. */
public interface Problems {
  /**
   * The problems at one time.
   *
   * @param all the most urgent first; each {@link Problem#id} occurs once
   * @param complete false if some facts could not be read; a problem that is absent from such a
   *     list may not have ended
   */
  record Listing(List<Problem> all, boolean complete) {}

  /** The list, at most a few seconds old. Blocks for a few seconds at most, and never throws. */
  Listing current();

  /**
   * Adds a check, which may block. If it throws, the list is incomplete.
   *
   * @param facts the name of the facts that it reads, in the plural, such as "webhooks"
   */
  void include(String facts, Supplier<List<Problem>> check);
}
