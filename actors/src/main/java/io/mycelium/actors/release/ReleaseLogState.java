package io.mycelium.actors.release;

import io.mycelium.distribution.release.AppendResult;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.release.StatementKeeper;
import io.mycelium.runtime.event.Folding;
import java.util.function.Function;

/**
 * The state of {@link ReleaseLogActor}. The journal is not trusted: a replay verifies every
 * signature that this node has not verified before, from the root key that it was installed with.
 */
public record ReleaseLogState(ReleaseLog log) implements Folding<ReleaseLogEvent, ReleaseLogState> {
  @Override
  public ReleaseLogState after(ReleaseLogEvent event) {
    return after(event, log::append);
  }

  /** The same with the statement in a store. */
  public ReleaseLogState after(ReleaseLogEvent event, StatementKeeper store) {
    return after(event, statement -> log.follow(statement, store));
  }

  private static ReleaseLogState after(
      ReleaseLogEvent event, Function<SignedStatement, AppendResult> append) {
    return switch (event) {
      case ReleaseLogEvent.Appended appended -> new ReleaseLogState(replayed(appended, append));
    };
  }

  private static ReleaseLog replayed(
      ReleaseLogEvent.Appended event, Function<SignedStatement, AppendResult> append) {
    return switch (append.apply(new SignedStatement(event.statement()))) {
      case AppendResult.Appended result
          when result.fresh()
              && result.index() == event.index()
              && result.head().root().equals(event.treeRoot()) ->
          result.log();
      case AppendResult.Appended result ->
          throw new IllegalStateException(
              "stored release log differs at index %d: expected=%s, actual=%s at index %d"
                  .formatted(
                      event.index(), event.treeRoot(), result.head().root(), result.index()));
      case AppendResult.Refused(var reason, String message) ->
          throw new IllegalStateException(
              "stored statement %d of the release log is refused: %s, %s"
                  .formatted(event.index(), reason, message));
    };
  }
}
