package io.mycelium.distribution.peer;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The tickets that a node has given out. A ticket is good for one connection, for one bundle, from
 * one node, for a short while; presenting it uses it up, even if it is refused. Safe for several
 * threads.
 */
public final class TicketBook {
  /** The largest number of tickets that are out at a time: neither shown yet nor expired. */
  public static final int MAX_OUTSTANDING = 4_096;

  /** The most outstanding tickets of one node; a further one replaces its oldest. */
  public static final int MAX_OF_ONE_ASKER = 64;

  /** The result of redeeming a ticket. */
  public enum Answer {
    /** The ticket is valid, and is now used up. */
    ADMITTED,
    /** The ticket was never issued, or was issued long ago. */
    UNKNOWN,
    /** The ticket was presented before. */
    USED,
    /** The ticket has expired. */
    EXPIRED,
    /** The ticket is for another bundle. */
    OTHER_ROOT,
    /** The ticket was issued to another node. */
    OTHER_ASKER
  }

  private record Entry(Digest root, NodeId asker, long mintedAtNanos, boolean used) {
    /** Whether the ticket can still be redeemed. */
    boolean isOut(long now, long lifetimeNanos) {
      return !used && now - mintedAtNanos <= lifetimeNanos;
    }
  }

  private final Map<Ticket, Entry> entries = new LinkedHashMap<>();
  private final RandomGenerator random;
  private final LongSupplier nanos;
  private final long lifetimeNanos;

  /**
   * An empty book.
   *
   * @param random must be cryptographically strong
   * @param nanos a monotonic clock in nanoseconds
   * @param lifetime how long a ticket is good
   */
  public TicketBook(RandomGenerator random, LongSupplier nanos, Duration lifetime) {
    this.random = random;
    this.nanos = nanos;
    this.lifetimeNanos = lifetime.toNanos();
  }

  /**
   * Issues a ticket for a bundle to a node. The caller has already checked the node's access.
   *
   * @throws IllegalStateException if too many tickets are out
   */
  public synchronized Ticket mint(Digest root, NodeId asker) {
    long now = nanos.getAsLong();
    // Invalid tickets are remembered for another lifetime, so that their holders get the exact
    // reason. A forgotten ticket is refused too.
    entries.values().removeIf(entry -> now - entry.mintedAtNanos() > 2 * lifetimeNanos);
    List<Ticket> earlier =
        ticketsWhere(entry -> entry.isOut(now, lifetimeNanos) && entry.asker().equals(asker));
    if (earlier.size() >= MAX_OF_ONE_ASKER) {
      entries.remove(earlier.getFirst());
    }
    if (entries.size() >= MAX_OUTSTANDING) {
      entries.remove(
          ticketsWhere(entry -> !entry.isOut(now, lifetimeNanos)).stream()
              .findFirst()
              .orElseThrow(
                  () ->
                      new IllegalStateException(
                          "%d tickets are outstanding, the limit is %d: try again later"
                              .formatted(entries.size(), MAX_OUTSTANDING))));
    }
    byte[] bytes = new byte[Ticket.BYTES];
    random.nextBytes(bytes);
    Ticket ticket = Ticket.of(bytes);
    entries.put(ticket, new Entry(root, asker, now, false));
    return ticket;
  }

  /** The matching tickets, in the order in which they were issued. */
  private List<Ticket> ticketsWhere(Predicate<Entry> which) {
    return entries.entrySet().stream()
        .filter(entry -> which.test(entry.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Checks a ticket and uses it up. */
  public synchronized Answer redeem(Ticket ticket, Digest root, NodeId asker) {
    Entry entry = entries.get(ticket);
    if (entry == null) {
      return Answer.UNKNOWN;
    }
    if (entry.used()) {
      return Answer.USED;
    }
    entries.put(ticket, new Entry(entry.root(), entry.asker(), entry.mintedAtNanos(), true));
    if (!entry.isOut(nanos.getAsLong(), lifetimeNanos)) {
      return Answer.EXPIRED;
    }
    if (!entry.root().equals(root)) {
      return Answer.OTHER_ROOT;
    }
    return entry.asker().equals(asker) ? Answer.ADMITTED : Answer.OTHER_ASKER;
  }
}
