package io.mycelium.distribution.release;

import io.mycelium.distribution.trust.VerificationException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Extends a log up to a summary by the outlines that the summary signs, without the signatures and
 * manifests of their statements. Only rotations are verified, since they name the root.
 */
public final class SummaryReader {
  /** A summary is worth reading if it is more than so many statements ahead. */
  public static final int MIN_GAIN = 32;

  /**
   * Outlines are held before the root's signature can be checked, so a sender could fill the heap.
   */
  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 6;

  /** An untrusted holder of the log. Calls block. */
  public interface Source {
    /** Some signed statements from an index on. */
    List<byte[]> statements(long from);

    /** {@link ReleaseLog#outlinesFrom} an index. */
    byte[] outlines(long from);
  }

  private SummaryReader() {}

  /**
   * Returns the log that ends with the summary.
   *
   * @param summary the index of the summary, as the source claims it
   * @throws VerificationException if the root has not signed what the source sends
   */
  public static ReleaseLog read(
      ReleaseLog known, long summary, Source source, StatementKeeper store) {
    try {
      if (!(statements(source, summary).getFirst().claim()
          instanceof ReleaseStatement.Summary claimed)) {
        throw new IllegalArgumentException("it is another kind of statement");
      }
      ReleaseLog log = outlined(known, Math.min(claimed.last(), summary - 1), source, store);
      while (log.lastIndex() < summary) {
        for (SignedStatement statement : statements(source, log.lastIndex() + 1)) {
          log = log.lastIndex() < summary ? log.replayed(statement, store) : log;
        }
      }
      // INVARIANT: a log accepts a summary only if it has the digest of that log's outlines.
      if (!log.summarized().equals(new Summarized(summary, claimed.last()))) {
        throw new IllegalArgumentException("the log has another statement there");
      }
      store.adopt(log.entriesFrom(known.lastIndex() + 1));
      return log;
    } catch (IllegalArgumentException e) {
      throw new VerificationException(
          VerificationException.Reason.MALFORMED_ENVELOPE,
          "the summary at index %d is refused: %s".formatted(summary, e.getMessage()),
          e);
    }
  }

  private static ReleaseLog outlined(
      ReleaseLog known, long last, Source source, StatementKeeper store) {
    ReleaseLog log = known;
    long bytes = 0;
    while (log.lastIndex() < last) {
      ByteBuffer page = ByteBuffer.wrap(source.outlines(log.lastIndex() + 1));
      bytes += page.remaining();
      if (bytes > MAX_BYTES) {
        throw new IllegalArgumentException(
            "its outlines exceed %d bytes, a sixth of this heap".formatted(MAX_BYTES));
      }
      do {
        LogEntry entry = store.outlined(log.lastIndex() + 1, Outlines.field(page));
        log =
            entry.other().orElse(null) instanceof ReleaseStatement.Rotate
                ? log.replayed(entry.signed(), store)
                : log.with(List.of(entry));
      } while (page.hasRemaining() && log.lastIndex() < last);
    }
    return log;
  }

  private static List<SignedStatement> statements(Source source, long from) {
    List<byte[]> page = source.statements(from);
    if (page.isEmpty()) {
      throw new IllegalArgumentException("statement %d was not returned".formatted(from));
    }
    return page.stream().map(SignedStatement::new).toList();
  }
}
