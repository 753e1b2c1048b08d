package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The work that follows from a drain or a resume. */
public record DrainWork(
    @Field(oneOf = "running done failed cancelled") String state,
    @Field("The latest lines of progress") List<DrainLine> lines,
    @Field("The number of earlier lines") int linesBefore,
    @Field("The last copies on the node, and the components that did not answer")
        List<String> notes,
    @Field("The tasks that did not move or end in time") List<String> tasks,
    @Field("Why the work has ended early; else empty") String reason)
    implements ApiRecord {
  /** How long tasks are asked to move without {@code until-empty}: placement lags by gossip. */
  public static final Duration MOVE_PATIENCE = Duration.ofSeconds(10);

  /** A line of progress. */
  public record DrainLine(String text, @Field("From 0 to 1") @Nullable Double progress)
      implements ApiRecord {}

  /** Whether the outcome is still open. */
  public boolean isRunning() {
    return state.equals("running");
  }
}
