package io.mycelium.audit.replay;

import java.util.Map;
import java.util.function.LongConsumer;

/** Answers questions about the past of a fleet from its event log. */
@FunctionalInterface
public interface FleetAudit {
  /**
   * The answer as a JSON object; its list {@code notes} says what the log can't show. Blocks.
   *
   * @param progress is regularly given the number of events read so far; it may throw to abort
   * @throws AuditException if the log can't answer this query
   */
  Map<String, Object> answer(AuditQuery query, LongConsumer progress);
}
