package io.mycelium.persistence;

import io.mycelium.actors.feed.FeedReserver.Claim;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Lets the clients of a store reserve indexes of the feed for each other. */
public interface FeedReservations {
  /**
   * Reserves consecutive indexes for another client; the result is the first. Does not block. The
   * caller withdraws the request by completing the result.
   */
  CompletableFuture<Long> reserve(List<Claim> claims);

  /** Asks another client first from now on. It may block briefly, and has no value to decline. */
  void delegateTo(Function<List<Claim>, OptionalLong> other);
}
