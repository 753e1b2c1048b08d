package io.mycelium.actors.feed;

import io.mycelium.actors.feed.FeedReserver.Claim;
import io.mycelium.actors.feed.FeedReserver.Reserve;
import io.mycelium.actors.feed.FeedReserver.Reserved;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/** Asks the first of some reservers that has not been silent or slow lately. */
public final class OtherReservers {
  /** A tenth of the default limit of a write, which then still has time to reserve by itself. */
  static final Duration ANSWER_LIMIT = Duration.ofMillis(500);

  /** An answer that takes this long is slow. */
  static final Duration SLOW = Duration.ofMillis(200);

  /** So many slow answers in a row count as silence. */
  static final int MAX_SLOW_ANSWERS = 3;

  /** For how long a reserver is passed over after its silence. */
  static final Duration PASSED_OVER = Duration.ofSeconds(10);

  private final Scheduler scheduler;
  private final LongSupplier nanos;
  private final RandomGenerator random;
  private final Map<ActorRef<Reserve>, Long> silentAt = new HashMap<>();
  private volatile List<ActorRef<Reserve>> reservers = List.of();
  private int slowAnswers;

  /** Knows none yet. */
  public OtherReservers(Scheduler scheduler, LongSupplier nanos, RandomGenerator random) {
    this.scheduler = scheduler;
    this.nanos = nanos;
    this.random = random;
  }

  /** Sets the reservers, the preferred one first. */
  public void use(List<ActorRef<Reserve>> inOrder) {
    reservers = List.copyOf(inOrder);
  }

  /** The first index of the claims; none if the caller must reserve. Blocks; one caller. */
  public OptionalLong reserve(List<Claim> claims) {
    long now = nanos.getAsLong();
    silentAt.values().removeIf(then -> now - then >= PASSED_OVER.toNanos());
    for (ActorRef<Reserve> reserver : reservers) {
      if (!silentAt.containsKey(reserver)) {
        OptionalLong first = ask(reserver, claims);
        slowAnswers = nanos.getAsLong() - now >= SLOW.toNanos() ? slowAnswers + 1 : 0;
        if (first.isEmpty() || slowAnswers == MAX_SLOW_ANSWERS) {
          silentAt.put(reserver, now);
          slowAnswers = 0;
        }
        return first;
      }
    }
    return OptionalLong.empty();
  }

  private OptionalLong ask(ActorRef<Reserve> reserver, List<Claim> claims) {
    long request = random.nextLong();
    return AskPattern.<Reserve, Reserved>ask(
            reserver, to -> new Reserve(request, claims, to), ANSWER_LIMIT, scheduler)
        .thenApply(
            answer ->
                answer.request() == request
                    ? OptionalLong.of(answer.firstIndex())
                    : OptionalLong.empty())
        .exceptionally(_ -> OptionalLong.empty())
        .toCompletableFuture()
        .join();
  }
}
