package io.mycelium.audit.saved;

import io.mycelium.persistence.JournalUnavailableException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the views that are far behind the log, one after the other. It waits for a pause in the
 * load, so that it takes no processor time from a burst. One thread at a time may run it.
 */
public final class ViewSaver implements Runnable {
  /** A view that lacks this many events is saved under any load. */
  static final int MAX_UNSAVED = 1_000_000;

  /** More new events than this in one round are a high load. */
  static final int BUSY_EVENTS = 15_000;

  /** The rounds without a high load that make a pause. */
  static final int PAUSE_ROUNDS = 4;

  /** The rounds in a row for which a view may stay due before the saver counts as failing. */
  static final int MAX_LATE_ROUNDS = 10;

  private static final Logger LOG = LoggerFactory.getLogger(ViewSaver.class);

  private final LongSupplier lastIndex;
  private final LongSupplier freeHeapBytes;
  private final int minUnsaved;
  private final List<SavedView> views;

  /**
   * The end of the log at each view's last failed save; the view then waits as if it had been
   * saved.
   */
  private final Map<SavedView, Long> failedAt = new HashMap<>();

  private long previous = -1;
  private int roundsToWait;
  private long lateRounds;

  /**
   * A saver of these views, which follow a log whose end {@code lastIndex} gives.
   *
   * @param minUnsaved a view is saved once it lacks this many events
   */
  public ViewSaver(
      LongSupplier lastIndex, LongSupplier freeHeapBytes, int minUnsaved, List<SavedView> views) {
    this.minUnsaved = minUnsaved;
    this.lastIndex = lastIndex;
    this.freeHeapBytes = freeHeapBytes;
    this.views = List.copyOf(views);
  }

  @Override
  public void run() {
    long last = lastIndex.getAsLong();
    long before = previous;
    previous = last;
    if (before < 0) {
      return;
    }
    roundsToWait = last - before > BUSY_EVENTS ? PAUSE_ROUNDS : Math.max(0, roundsToWait - 1);
    long due = roundsToWait > 0 ? MAX_UNSAVED : minUnsaved;
    boolean late = false;
    for (SavedView view : views) {
      if (last - view.savedIndex() >= due) {
        boolean saved =
            last - failedAt.getOrDefault(view, 0L) >= due
                && freeHeapBytes.getAsLong() >= 2 * view.heapBytes()
                && save(view, last);
        late |= !saved;
      }
    }
    lateRounds = late ? lateRounds + 1 : 0;
  }

  /** False while due views stay unsaved, as for lack of heap or disk. A high load is no failure. */
  public boolean keepsUp() {
    return lateRounds < MAX_LATE_ROUNDS;
  }

  private boolean save(SavedView view, long last) {
    try {
      view.save();
    } catch (JournalUnavailableException e) {
      throw e;
    } catch (RuntimeException e) {
      LOG.warn("{} was not saved: {}", view.getClass().getSimpleName(), e.toString());
    }
    if (last - view.savedIndex() >= minUnsaved) {
      failedAt.put(view, last);
      return false;
    }
    return true;
  }
}
