package io.mycelium.api;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The component's own events in the fleet's audit log. They are hash-chained, ordered and retained
 * like the core's events. The core never interprets their bytes.
 */
public interface Audit {
  /** The largest event in bytes. */
  int MAX_EVENT_BYTES = 16 * 1024;

  /**
   * Appends an event and returns when it is on disk. If the fleet does not answer in time, this
   * throws {@link java.io.UncheckedIOException}, and the event may have been stored.
   *
   * @param type 1 to 64 characters of a-z, 0-9, dots and hyphens, for example {@code vm-started}
   * @param version the version of the event's encoding, from 1
   * @param event the bytes, encoded by the component
   * @return the number of the event among those of this component on this node, from 1
   */
  long append(String type, int version, byte[] event);

  /**
   * A stored event.
   *
   * @param cursor its position in the fleet's log; pass it to {@link #read} to continue
   * @param number the number that {@link #append} returned
   */
  record Entry(
      long cursor,
      ComponentId component,
      NodeId node,
      long number,
      Instant time,
      String type,
      int version,
      byte[] event) {}

  /**
   * Reads this component's events, from all nodes, in the order of the log. A reader that continues
   * after the last cursor it saw misses nothing, also after a restart.
   *
   * @param after a cursor, or 0 for the beginning
   * @return the next page; empty at the end of the log
   */
  default List<Entry> read(long after) {
    throw new UnsupportedOperationException("read");
  }

  /**
   * Like {@link #read}, for the events of all components.
   *
   * @throws IllegalStateException unless the manifest has the permission {@code read-audit}
   */
  default List<Entry> readAll(long after) {
    throw new UnsupportedOperationException("readAll");
  }

  /**
   * A task that was submitted earlier.
   *
   * @param checks the security policy's variables for the task's admission and for each load
   */
  record PastTask(String id, String principal, List<Map<String, String>> checks) {}

  /**
   * A page of tasks, newest first.
   *
   * @param next the cursor of the following page; empty on the last one
   */
  record TaskPage(List<PastTask> tasks, String next) {}

  /**
   * Reads the tasks that the fleet lists.
   *
   * @param cursor empty for the newest tasks
   * @throws IllegalStateException unless the manifest has the permission {@code read-audit}
   */
  default TaskPage readTasks(String cursor) {
    throw new UnsupportedOperationException("readTasks");
  }
}
