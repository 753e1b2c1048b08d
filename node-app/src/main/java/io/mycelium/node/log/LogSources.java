package io.mycelium.node.log;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.time.Instant;
import java.util.Set;

/** Reads the log of an attempt that ran anywhere in the fleet. All methods block. */
public interface LogSources {
  /** A node's answer. */
  sealed interface Answer {
    /** The node has the log. */
    record Found(LogReader.Page page) implements Answer {}

    /** The node has no such log. */
    record Absent() implements Answer {}

    /** The node gave no answer, or is too old to keep logs. */
    record Silent() implements Answer {}
  }

  /** Asks a node for its own log; {@code sizeBytes} is as in {@link LogFolder#read}. */
  Answer ask(NodeId node, LeaseHolder attempt, long sizeBytes, LogReader.Filter filter);

  /** Reads a finished log from the fleet's files. */
  Answer readCopy(StoredFile log, LogReader.Filter filter);

  /** The nodes that can be asked. */
  Set<NodeId> reachable();

  /** Whether the log of an attempt that ended at this time is past its retention. */
  boolean isExpired(Instant ended);
}
