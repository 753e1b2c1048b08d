package io.mycelium.audit.proof;

import io.mycelium.fleet.api.ExportOrder;
import io.mycelium.fleet.api.Report;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.function.LongConsumer;

/** Verifies and exports the event log. The methods block, and may throw {@code AuditException}. */
public interface FleetProof {
  /**
   * The latest checkpoint and the alarm of each node.
   *
   * @param sign whether the asked node first signs the log up to its present end
   */
  Report checkpoints(boolean sign);

  /** The archives and sealed files that a verification reads. */
  enum FileUse {
    /** All of them; a missing one is refused. */
    ALL,
    /** The available files; the result names the missing ones. */
    AVAILABLE,
    /** None; their events are checked by their digests alone. */
    NONE;

    /** The choice of the two options. */
    public static FileUse of(boolean skipArchives, boolean allowMissing) {
      return skipArchives ? NONE : allowMissing ? AVAILABLE : ALL;
    }
  }

  /**
   * The result of a verification as a JSON object.
   *
   * @param progress is regularly given the number of events read so far; it may throw to abort
   */
  Map<String, Object> verify(FileUse files, LongConsumer progress);

  /** Checks the order, and returns the content of the export. */
  Content export(ExportOrder order);

  /** A file that is too large to be held in memory. */
  @FunctionalInterface
  interface Content {
    /** Writes the file; the stream stays open. */
    void writeTo(OutputStream out) throws IOException;
  }
}
