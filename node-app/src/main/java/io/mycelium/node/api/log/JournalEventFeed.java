package io.mycelium.node.api.log;

import io.mycelium.api.TaskId;
import io.mycelium.audit.views.EventView;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.EventQuery;
import io.mycelium.fleet.api.FeedPage;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.node.api.EventFeed;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.persistence.FeedScan;
import io.mycelium.persistence.JournalReader;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The events of the journal and the logs of tasks. A reader that waits polls, because no store
 * announces the writes of other nodes.
 */
public final class JournalEventFeed implements EventFeed {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(150);

  private final JournalReader journal;
  private final TaskLogs logs;
  private final LongSupplier nanos;

  public JournalEventFeed(JournalReader journal, TaskLogs logs, LongSupplier nanos) {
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
      Deadline.pauseUnlessInterrupted(POLL_INTERVAL);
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
      Deadline.pauseUnlessInterrupted(POLL_INTERVAL);
    }
  }

  @Override
  public ListPage searchLogs(String text, ListQuery filter) {
    return logs.search(text, filter);
  }
}
