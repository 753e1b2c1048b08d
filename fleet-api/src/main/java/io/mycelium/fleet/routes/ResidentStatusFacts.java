package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The facts of a resident. */
public sealed interface ResidentStatusFacts extends ApiRecord {
  /** The resident's rule and tasks. */
  record Summary(
      String resident,
      String component,
      String on,
      String state,
      long running,
      long wanted,
      String reason,
      String versions,
      String operation,
      String input,
      List<String> requires,
      List<String> nodes,
      List<ResidentTask> tasks)
      implements ResidentStatusFacts {}

  /** The volumes of its image, in the answer to an addition; left out if there are none. */
  record Volumes(@Field("Each node keeps them for the resident") @Nullable List<String> volumes)
      implements ResidentStatusFacts {}

  /** A resident whose entity did not answer. */
  record Silent(String resident, String state, String reason) implements ResidentStatusFacts {}

  /** The resident's task on one node. */
  record ResidentTask(
      String node, String state, String task, String version, long failures, String reason)
      implements ApiRecord {}
}
