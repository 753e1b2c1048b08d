package io.mycelium.persistence.cassandra;

import io.mycelium.distribution.Backoff;
import io.mycelium.distribution.Deadline;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.cassandra.EventTable.Event;
import io.mycelium.persistence.cassandra.EventTable.Outcome;
import io.mycelium.persistence.cassandra.FeedPage.Reservation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Reads the feed: follows its reservations, and decides those whose events are missing. Blocks. */
final class FeedReader {
  /** How long a writer may take from its reservation to its events before a reader cancels. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private static final Backoff PAUSE = new Backoff(Duration.ofMillis(2), Duration.ofMillis(200));

  /** The most reservations whose events are looked up at once. */
  private static final int WINDOW = 250;

  /** The indexes that one read of the table {@code feed} covers. */
  private static final int SPAN = 2_000;

  private final FeedTable feed;
  private final EventTable events;
  private final EntityLists lists;

  private record Partition(String id, long bucket) {}

  FeedReader(Cql cql) {
    this.feed = new FeedTable(cql);
    this.events = new EventTable(cql);
    this.lists = new EntityLists(cql);
  }

  /** The last reserved index. */
  long head() {
    return feed.head();
  }

  /** The index of the newest event; 0 if none of the recent reservations has one. */
  long lastIndex() {
    long head = feed.head();
    for (int span = 1; span <= SPAN; span *= 10) {
      List<Event> recent = after(head - span, "", span);
      if (!recent.isEmpty()) {
        return recent.getLast().row().ordering();
      }
    }
    return 0;
  }

  /**
   * The events after an index, up to the limit or to all that were acknowledged before the call.
   */
  List<Event> after(long index, String idPrefix, int limit) {
    // Without this bound, a reader that keeps up with busy writers would never return.
    return between(index, feed.head(), idPrefix, limit);
  }

  /** The events after an index, up to the limit or to a reserved index. */
  List<Event> between(long index, long head, String idPrefix, int limit) {
    List<Event> found = new ArrayList<>();
    long scanned = Math.max(index, 0);
    while (found.size() < limit && scanned < head) {
      List<FeedPage> pages =
          feed.from(scanned + 1, idPrefix.isEmpty() ? Math.min(limit, SPAN) : SPAN);
      if (pages.isEmpty()) {
        throw new JournalUnavailableException(
            "the feed is damaged: it reaches index %d, but has no page for index %d"
                .formatted(head, scanned + 1));
      }
      List<Reservation> wanted =
          pages.stream()
              .flatMap(page -> page.reservations().stream())
              .filter(each -> each.lastIndex() > index && each.index() <= head)
              .filter(each -> each.id().startsWith(idPrefix))
              .toList();
      scanned = pages.getLast().last();
      int from = 0;
      while (from < wanted.size() && found.size() < limit) {
        int to = Math.min(wanted.size(), from + Math.min(WINDOW, limit - found.size()));
        resolve(wanted.subList(from, to)).stream()
            .filter(event -> event.row().ordering() > index)
            .forEach(found::add);
        from = to;
      }
    }
    return List.copyOf(found.subList(0, Math.min(limit, found.size())));
  }

  /** The stored events of these reservations, in order. */
  private List<Event> resolve(List<Reservation> window) {
    NavigableMap<Long, Event> stored = lookUp(window);
    List<Reservation> missing =
        window.stream().filter(each -> !stored.containsKey(each.index())).toList();
    if (!missing.isEmpty()) {
      long gaps = feed.gapsThrough();
      missing = missing.stream().filter(each -> each.index() > gaps).toList();
    }
    stored.putAll(lookUp(decide(missing)));
    return List.copyOf(stored.values());
  }

  /** Waits for these reservations, and cancels the late ones; returns those that were used. */
  private List<Reservation> decide(List<Reservation> missing) {
    List<Reservation> used = new ArrayList<>();
    List<Reservation> undecided = missing;
    Deadline patience = Deadline.after(PATIENCE);
    for (long round = 1; !undecided.isEmpty(); round++) {
      boolean late = patience.isOver();
      List<Outcome> outcomes =
          Cql.await(
              Cql.all(
                  undecided.stream()
                      .map(each -> late ? cancel(each) : events.outcome(each, false))
                      .toList()));
      List<Reservation> still = new ArrayList<>();
      for (int i = 0; i < outcomes.size(); i++) {
        switch (outcomes.get(i)) {
          case STORED -> used.add(undecided.get(i));
          case UNDECIDED -> still.add(undecided.get(i));
          case TAKEN, CANCELLED, ARCHIVED -> {}
        }
      }
      undecided = still;
      if (!still.isEmpty()) {
        Deadline.pauseUnlessInterrupted(PAUSE.after(round));
      }
    }
    return used;
  }

  private CompletableFuture<Outcome> cancel(Reservation reserved) {
    return events
        .cancel(reserved)
        .thenCompose(
            outcome ->
                outcome == Outcome.STORED
                    ? CompletableFuture.completedFuture(outcome)
                    : lists.undoOpen(reserved.id(), reserved.index()).thenApply(_ -> outcome));
  }

  /** The events that are stored under these reservations, by index; one read for each partition. */
  private NavigableMap<Long, Event> lookUp(List<Reservation> reservations) {
    Map<Partition, List<Reservation>> partitions =
        reservations.stream()
            .collect(
                Collectors.groupingBy(
                    each -> new Partition(each.id(), EventTable.bucket(each.sequenceNr()))));
    List<CompletableFuture<List<Event>>> reads = new ArrayList<>();
    partitions.forEach((partition, own) -> reads.add(lookUp(partition, own)));
    NavigableMap<Long, Event> stored = new TreeMap<>();
    Cql.await(Cql.all(reads))
        .forEach(read -> read.forEach(event -> stored.put(event.row().ordering(), event)));
    return stored;
  }

  private CompletableFuture<List<Event>> lookUp(Partition partition, List<Reservation> own) {
    long from = own.stream().mapToLong(Reservation::sequenceNr).min().orElseThrow();
    long to = own.stream().mapToLong(Reservation::lastSequenceNr).max().orElseThrow();
    Set<Long> indexes = new HashSet<>();
    own.forEach(
        each -> LongStream.rangeClosed(each.index(), each.lastIndex()).forEach(indexes::add));
    return events
        .range(partition.id(), partition.bucket(), from, to, Integer.MAX_VALUE)
        .thenApply(
            read ->
                read.stream().filter(event -> indexes.contains(event.row().ordering())).toList());
  }
}
