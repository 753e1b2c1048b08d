package io.mycelium.distribution.delta;

import java.util.List;

/**
 * A range of a new content, and its location in an older one.
 *
 * @param content the number of the older content that has them; {@link #NOWHERE} if none has
 * @param position where in that content they begin; in the new one if none has them
 * @param lengthBytes the length of the range
 */
public record Run(int content, long position, int lengthBytes) {
  /** The content number of a range that no older content has. */
  public static final int NOWHERE = -1;

  /** Whether the bytes must be fetched from a source. */
  public boolean isMissing() {
    return content == NOWHERE;
  }

  /** Appends a run, and merges it with the last one if they are contiguous. */
  static void append(List<Run> runs, Run next) {
    Run last = runs.isEmpty() ? null : runs.getLast();
    if (last != null
        && next.content == last.content
        && next.position == last.position + last.lengthBytes) {
      runs.set(
          runs.size() - 1,
          new Run(last.content, last.position, last.lengthBytes + next.lengthBytes));
    } else {
      runs.add(next);
    }
  }
}
