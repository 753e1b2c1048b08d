package io.mycelium.distribution.release;

import java.util.List;

/** The port that holds the signed bytes of a log's statements. Calls block. */
public interface StatementKeeper {
  /** Whether the signatures of these bytes were verified when they were kept at this index. */
  boolean hasVerified(long index, SignedStatement signed);

  /** Keeps an entry that a log has accepted, and returns the one that the log is to hold. */
  LogEntry keep(LogEntry entry);

  /** The entry of an outline from a summary; it is not kept before {@link #adopt}. */
  LogEntry outlined(long index, byte[] outline);

  /** Keeps consecutive entries, in place of those that differ. */
  void adopt(List<LogEntry> entries);
}
