package io.mycelium.node.notify;

import io.mycelium.fleet.api.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** The state that follows from the {@link NoticeLog}: the open problems, and those that recur. */
final class Told {
  /** A problem that returns within this time of its end is a recurrence. */
  private static final Duration RECURRENCE = Duration.ofHours(3);

  private final Map<String, Open> open = new LinkedHashMap<>();
  private final Map<String, Closed> closed = new HashMap<>();
  private final Set<String> outages = new HashSet<>();
  private long through;
  private long feed;

  /** A problem whose beginning is in this batch, and which has returned so often before. */
  record Open(Notice notice, Problem problem, long batch, int recurrences) {}

  private record Closed(Instant time, int recurrences) {}

  /** Takes the next batch. */
  void add(NoticeLog.Batch batch) {
    for (Notice notice : batch.notices()) {
      if (notice.outage() != null) {
        outages.add(notice.id());
      } else if (notice.problem() != null && notice.webhook() == null) {
        add(notice, notice.problem(), batch.number());
      }
    }
    if (!batch.notices().isEmpty()) {
      Instant now = batch.notices().getLast().time();
      closed.values().removeIf(end -> !isRecent(end, now));
    }
    through = batch.number();
    feed = batch.feed();
  }

  private void add(Notice notice, Problem problem, long batch) {
    if (notice.type().equals(Notice.BEGAN)) {
      Closed before = closed.remove(problem.id());
      int recurrences =
          before != null && isRecent(before, notice.time()) ? before.recurrences() + 1 : 0;
      open.put(problem.id(), new Open(notice, problem, batch, recurrences));
    } else {
      Open ended = open.remove(problem.id());
      closed.put(problem.id(), new Closed(notice.time(), ended == null ? 0 : ended.recurrences()));
    }
  }

  private static boolean isRecent(Closed end, Instant now) {
    return Duration.between(end.time(), now).abs().compareTo(RECURRENCE) < 0;
  }

  /** The open problems by their ids, oldest first. */
  Map<String, Open> open() {
    return Collections.unmodifiableMap(open);
  }

  /** Whether the log has this notice of an outage. */
  boolean hasOutage(Notice notice) {
    return outages.contains(notice.id());
  }

  /** The number of the last batch. */
  long through() {
    return through;
  }

  /** The index of the journal's feed up to which the log has the ends of jobs. */
  long feed() {
    return feed;
  }
}
