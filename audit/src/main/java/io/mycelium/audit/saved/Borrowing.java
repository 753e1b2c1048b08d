package io.mycelium.audit.saved;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Where a view that is far behind the log gets a newer copy, instead of reading the feed.
 *
 * @param lastIndex the end of the log
 * @param minGain a copy is fetched only if it is this many events ahead
 */
public record Borrowing(Supplier<List<Lender>> lenders, LongSupplier lastIndex, int minGain) {
  /** From nobody. */
  public static final Borrowing NONE = new Borrowing(List::of, () -> 0, 1);

  /** The lenders to ask for a view that has reached an index; none if it is near the end. */
  public List<Lender> lendersAfter(long reached) {
    List<Lender> all = lenders.get();
    return all.isEmpty() || lastIndex.getAsLong() - reached < minGain ? List.of() : all;
  }
}
