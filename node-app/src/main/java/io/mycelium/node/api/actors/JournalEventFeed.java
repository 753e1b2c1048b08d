package io.mycelium.node.api.actors;

import io.mycelium.api.TaskId;
import io.mycelium.audit.views.EventView;
import io.mycelium.fleet.api.EventQuery;
import io.mycelium.fleet.api.FeedPage;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.node.api.EventFeed;
import io.mycelium.persistence.FeedScan;
import io.mycelium.persistence.JournalReader;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * What happened, from the journal, and what tasks have logged, from their logs. Other nodes write
 * to the journal too, so whoever waits for news looks again and again.
 */
final class JournalEventFeed implements EventFeed {
  private static final long LOOK_AGAIN_MS = 150;

  private final JournalReader journal;
  private final TaskLogs logs;
  private final LongSupplier nanos;

  JournalEventFeed(JournalReader journal, TaskLogs logs, LongSupplier nanos) {
    this.journal = journal;
    this.logs = logs;
    this.nanos = nanos;
  }

  @Override
  public FeedPage events(EventQuery query, Duration wait) {
    long end = nanos.getAsLong() + wait.toNanos();
    long position = query.after();
    while (true) {
      long after = position;
      FeedScan scan =
          EntityClient.reading(() -> FeedScan.of(journal, after, query.idPrefix(), query.limit()));
      position = scan.position();
      if (!scan.rows().isEmpty() || nanos.getAsLong() - end >= 0) {
        return new FeedPage(scan.rows().stream().map(EventView::of).toList(), position, false);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_AGAIN_MS));
    }
  }

  @Override
  public Optional<FeedPage> log(TaskId task, LogQuery query, Duration wait) {
    long end = nanos.getAsLong() + wait.toNanos();
    while (true) {
      Optional<FeedPage> page = logs.page(task, query, wait.isPositive());
      if (page.filter(it -> it.items().isEmpty() && !it.ended() && !it.more()).isEmpty()
          || nanos.getAsLong() - end >= 0) {
        return page;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_AGAIN_MS));
    }
  }

  @Override
  public ListPage searchLogs(String text, ListQuery filter) {
    return logs.search(text, filter);
  }
}
