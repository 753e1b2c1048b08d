package io.mycelium.node.api.log;

import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.TaskId;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.FeedPage;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.fleet.api.Resource;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.task.BatchedItems;
import io.mycelium.node.api.task.TaskAttempts;
import io.mycelium.node.api.task.TaskAttempts.Attempt;
import io.mycelium.node.api.task.TaskBoard;
import io.mycelium.node.log.LogReader;
import io.mycelium.node.log.LogSources;
import io.mycelium.node.wiring.NodeContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads and searches the logs of tasks, attempt by attempt, in pages of bounded size. */
public final class TaskLogs {
  /** A page of a search ends after this time, or with this many lines or characters. */
  private static final Duration SEARCH_TIME = Duration.ofSeconds(2);

  private static final int SEARCH_LINES = 1_000;
  private static final int SEARCH_CHARACTERS = 200_000;
  private static final Pattern CURSOR = Pattern.compile("(\\d{1,18})\\.(\\d{1,18})");

  private final NodeContext context;
  private final TaskBoard board;
  private final LogSources logs;
  private final EntityClient asking;

  public TaskLogs(NodeContext context, TaskBoard board, LogSources logs, EntityClient asking) {
    this.context = context;
    this.board = board;
    this.logs = logs;
    this.asking = asking;
  }

  /**
   * A page of a task's log; empty if the task is not known.
   *
   * @param following whether the reader waits, and so needs no notice while the attempt runs
   */
  Optional<FeedPage> page(TaskId id, LogQuery query, boolean following) {
    // The events are read first: the log of an attempt that has ended by them is complete.
    TaskAttempts task = attempts(id);
    if (!task.isKnown()) {
      return new BatchedItems(asking)
          .batchOf(id)
          .filter(batch -> attempts(batch).isKnown())
          .map(
              batch ->
                  BatchedItems.log(id, query, part -> page(batch, part, following).orElseThrow()));
    }
    long wanted = query.attempt();
    if (wanted > Math.max(1, task.latest()) && !task.hasRun(wanted)) {
      throw new ApiException(
          ApiError.NOT_FOUND,
          "task %s has no attempt %d; its latest is %d".formatted(id, wanted, task.latest()));
    }
    long first =
        wanted > 0
            ? wanted
            : query.after() > 0 || following
                ? AttemptLogPages.attemptOf(query.after())
                : task.lastRun();
    List<Attempt> selected = task.ran(first, wanted > 0 ? wanted + 1 : task.limitOfRuns());
    if (selected.isEmpty()) {
      return Optional.of(
          new FeedPage(
              List.of(), query.after(), task.hasEnded() || (wanted > 0 && wanted < task.latest())));
    }
    Attempt attempt = selected.getFirst();
    Long tail = query.tail();
    FeedPage page =
        pages()
            .read(
                id,
                attempt,
                new LogReader.Filter(
                    AttemptLogPages.linesUpTo(query.after(), attempt.number()),
                    tail == null || query.after() > 0 ? -1 : tail,
                    millis(query.since()),
                    ""));
    if (page.ended() && selected.size() > 1) {
      return Optional.of(
          new FeedPage(page.items(), AttemptLogPages.index(attempt.number() + 1, 0), false, true));
    }
    boolean ended = page.ended() && (wanted > 0 || task.hasEnded());
    boolean isOnlyNotice =
        page.items().size() == 1 && page.items().getFirst().facts().containsKey("notice");
    return Optional.of(
        new FeedPage(
            following && isOnlyNotice && !ended ? List.of() : page.items(),
            page.next(),
            ended,
            page.more()));
  }

  /** A page of the lines that contain a text. A cursor is a task's index and a line's index. */
  ListPage search(String text, ListQuery filter) {
    Matcher cursor = CURSOR.matcher(filter.cursor().isEmpty() ? "0.0" : filter.cursor());
    if (!cursor.matches()) {
      throw new IllegalArgumentException(
          "the cursor '%s' is not one of this search; give next of the page before"
              .formatted(filter.cursor()));
    }
    long firstTask = Long.parseLong(cursor.group(1));
    long sinceMs = millis(filter.since());
    List<TaskLine> tasks =
        board.select(
            task ->
                task.submission().index() >= firstTask
                    && task.attempt() > 0
                    && filter.sees(task.submission().components().getFirst())
                    && (!task.hasEnded() || task.changedMs() >= sinceMs)
                    && (filter.component().isEmpty()
                        || task.submission().components().contains(filter.component())));
    Deadline deadline = Deadline.after(SEARCH_TIME);
    AttemptLogPages pages = pages();
    List<Resource> found = new ArrayList<>();
    long characters = 0;
    for (TaskLine task : tasks) {
      TaskId id = new TaskId(task.task());
      long index = task.submission().index();
      long after = index == firstTask ? Long.parseLong(cursor.group(2)) : 0;
      for (Attempt attempt : attempts(id).ran(AttemptLogPages.attemptOf(after), Long.MAX_VALUE)) {
        FeedPage page =
            pages.read(
                id,
                attempt,
                new LogReader.Filter(
                    AttemptLogPages.linesUpTo(after, attempt.number()), -1, sinceMs, text));
        found.addAll(page.items());
        characters += page.items().stream().mapToLong(line -> line.text("line").length()).sum();
        if (page.more()
            || found.size() >= SEARCH_LINES
            || characters >= SEARCH_CHARACTERS
            || deadline.isOver()) {
          return new ListPage(
              found,
              index
                  + "."
                  + (page.more() ? page.next() : AttemptLogPages.index(attempt.number() + 1, 0)));
        }
      }
    }
    return ListPage.of(found);
  }

  private static long millis(@Nullable Instant since) {
    return since == null ? 0 : since.toEpochMilli();
  }

  private AttemptLogPages pages() {
    return new AttemptLogPages(logs, context.names());
  }

  private TaskReply describe(TaskId task) {
    return asking.untilAnswered(TaskActor.KEY, task.value(), TaskCommand.Describe::new);
  }

  private TaskAttempts attempts(TaskId id) {
    TaskAttempts task = TaskAttempts.read(context.journal(), id);
    if (task.isKnown() || !(describe(id) instanceof TaskReply.Description described)) {
      return task;
    }
    // The task is archived, or was submitted just now.
    task = TaskAttempts.read(context.journal(), id);
    return task.isKnown() ? task : TaskAttempts.archived(described.attempt());
  }
}
