package io.mycelium.node.api;

import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.EventQuery;
import io.mycelium.fleet.api.FeedPage;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.LogQuery;
import java.time.Duration;
import java.util.Optional;

/** Reads events and task logs page by page, so that a slow reader delays no other. */
public interface EventFeed {
  /** The events after an index, oldest first; an empty page when there are none within the wait. */
  FeedPage events(EventQuery query, Duration wait);

  /** A page of a task's log; nothing when the task is not known. */
  Optional<FeedPage> log(TaskId task, LogQuery query, Duration wait);

  /** A page of the lines that contain a text; the filter has the component, time and cursor. */
  ListPage searchLogs(String text, ListQuery filter);
}
