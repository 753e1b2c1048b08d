package io.mycelium.actors.job;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The progress of a job through its items, with at most one bit for each.
 *
 * @param reached the items below this one have been opened at some time
 * @param next where the search for the next item continues; below {@code reached} after a retry
 * @param open the items that are submitted or about to be, in ascending order
 * @param failedBits a {@link BitSet} of the items that have failed and were not opened again
 */
public record JobItems(int reached, int next, List<Integer> open, byte[] failedBits) {
  static final JobItems NONE = new JobItems(0, 0, List.of(), new byte[0]);

  /** Bounds the state of a wide job with batches. */
  private static final int MAX_OPEN = 50_000;

  /** Copies the list. */
  public JobItems {
    open = List.copyOf(open);
  }

  /** The number of items that have succeeded. */
  public int succeeded() {
    return reached - open.size() - failed().cardinality();
  }

  boolean isOpen(int item) {
    return Collections.binarySearch(open, item) >= 0;
  }

  BitSet failed() {
    return BitSet.valueOf(failedBits);
  }

  boolean hasFailed(int item) {
    return item / Byte.SIZE < failedBits.length
        && (failedBits[item / Byte.SIZE] & (1 << (item % Byte.SIZE))) != 0;
  }

  /** Opens whole batches until {@code width} are open, or none is left. */
  JobItems filled(JobPlan plan, int width) {
    BitSet failed = failed();
    List<Integer> opened = new ArrayList<>(open);
    int total = plan.items();
    int from = next;
    long batches =
        plan.batch() == 1 ? open.size() : open.stream().map(plan::firstOfBatch).distinct().count();
    int lastBatch = -1;
    while (true) {
      int again = failed.nextSetBit(from);
      int item = again >= 0 ? again : Math.max(from, reached);
      boolean isNewBatch = plan.firstOfBatch(item) != lastBatch;
      if (item >= total || (isNewBatch && (batches++ >= width || opened.size() >= MAX_OPEN))) {
        break;
      }
      lastBatch = plan.firstOfBatch(item);
      failed.clear(item);
      opened.add(item);
      from = item + 1;
    }
    return new JobItems(Math.max(from, reached), from, opened, failed.toByteArray());
  }

  JobItems without(JobEvent.ItemsEnded ended) {
    BitSet failed = failed();
    ended.failed().forEach(failure -> failed.set(failure.item()));
    Set<Integer> succeeded = Set.copyOf(ended.succeeded());
    List<Integer> rest =
        open.stream().filter(item -> !failed.get(item) && !succeeded.contains(item)).toList();
    return new JobItems(reached, next, rest, failed.toByteArray());
  }

  /** The same with an item open that is below {@code next}. */
  JobItems reopened(int item) {
    BitSet failed = failed();
    failed.clear(item);
    List<Integer> opened =
        Stream.concat(open.stream(), Stream.of(item)).distinct().sorted().toList();
    return new JobItems(reached, next, opened, failed.toByteArray());
  }

  JobItems rewound() {
    return new JobItems(reached, 0, open, failedBits);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof JobItems that
        && reached == that.reached
        && next == that.next
        && open.equals(that.open)
        && Arrays.equals(failedBits, that.failedBits);
  }

  @Override
  public int hashCode() {
    return Objects.hash(reached, next, open);
  }
}
