package io.mycelium.node.api.actors;

import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.TaskId;
import io.mycelium.audit.views.EventView;
import io.mycelium.fleet.api.EventQuery;
import io.mycelium.fleet.api.FeedPage;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.TasksApi.LogLineFacts;
import io.mycelium.node.api.EventFeed;
import io.mycelium.persistence.FeedScan;
import io.mycelium.persistence.JournalReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * What happened, from the journal, and what tasks have logged, from the tasks. Other nodes write to
 * the journal too, so whoever waits for news looks again and again.
 */
final class JournalEventFeed implements EventFeed {
  private static final long LOOK_AGAIN_MS = 150;

  private final JournalReader journal;
  private final EntityClient asking;
  private final LongSupplier nanos;

  JournalEventFeed(JournalReader journal, EntityClient asking, LongSupplier nanos) {
    this.journal = journal;
    this.asking = asking;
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
  public Optional<FeedPage> log(TaskId task, long after, Duration wait) {
    long end = nanos.getAsLong() + wait.toNanos();
    while (true) {
      TaskReply reply =
          asking.untilAnswered(TaskActor.KEY, task.value(), TaskCommand.Describe::new);
      if (!(reply instanceof TaskReply.Description known)) {
        return Optional.empty();
      }
      FeedPage page = page(known, after);
      if (!page.items().isEmpty() || page.ended() || nanos.getAsLong() - end >= 0) {
        return Optional.of(page);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_AGAIN_MS));
    }
  }

  /**
   * Lines are counted through one attempt. A reader who has seen more than there are was reading an
   * earlier attempt, and begins anew.
   */
  private static FeedPage page(TaskReply.Description task, long after) {
    long last = task.linesBefore() + task.log().size();
    long from = after > last ? 0 : after;
    List<Resource> lines = new ArrayList<>();
    for (int i = 0; i < task.log().size(); i++) {
      long index = task.linesBefore() + i + 1;
      if (index > from) {
        lines.add(
            Resource.of(Long.toString(index), new LogLineFacts(task.attempt(), task.log().get(i))));
      }
    }
    boolean ended =
        switch (task.phase()) {
          case SUCCEEDED, FAILED, CANCELLED -> true;
          case SUBMITTED, PLACED, PREPARING, RUNNING, CANCELLING -> false;
        };
    return new FeedPage(lines, last, ended);
  }
}
