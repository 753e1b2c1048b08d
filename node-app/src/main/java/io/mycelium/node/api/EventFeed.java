package io.mycelium.node.api;

import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.EventQuery;
import io.mycelium.fleet.api.FeedPage;
import java.time.Duration;
import java.util.Optional;

/** Reads what happened, page by page, so that a slow reader holds up nobody. */
public interface EventFeed {
  /** The events after an index, oldest first; an empty page when there are none within the wait. */
  FeedPage events(EventQuery query, Duration wait);

  /** The log lines of a task after an index; nothing when the task is not known. */
  Optional<FeedPage> log(TaskId task, long after, Duration wait);
}
