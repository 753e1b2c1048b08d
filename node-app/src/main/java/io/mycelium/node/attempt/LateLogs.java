package io.mycelium.node.attempt;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.instance.LeaseHolder;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.file.FileStoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Stores a finished log that no event names, and has its task record it. Blocks, and answers
 * whether the log needs nothing more.
 */
public record LateLogs(AttemptStore store, Entities entities)
    implements BiPredicate<LeaseHolder, Path> {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);

  /** The pause after a refusal of the store, which may last long: a full disk, or an older node. */
  private static final Duration RETRY_AFTER = Duration.ofSeconds(10);

  @Override
  public boolean test(LeaseHolder attempt, Path log) {
    if (!(ask(attempt, TaskCommand.Describe::new) instanceof TaskReply.Description task)
        || task.logs().stream().anyMatch(kept -> kept.attempt() == attempt.attempt())) {
      return true;
    }
    // The outcome of an attempt that its task still waits for may bring the log.
    if (task.attempt() == attempt.attempt() && task.node() != null) {
      return false;
    }
    TaskFile stored = stored(log);
    var _ = ask(attempt, replyTo -> new TaskCommand.KeepLog(attempt.attempt(), stored, replyTo));
    return true;
  }

  private TaskFile stored(Path log) {
    try {
      return store.keepLog(log);
    } catch (FileStoreException e) {
      Deadline.pauseUnlessInterrupted(RETRY_AFTER);
      throw e;
    }
  }

  private TaskReply ask(LeaseHolder attempt, Function<ActorRef<TaskReply>, TaskCommand> command) {
    return entities
        .ask(TaskActor.KEY, attempt.task().value(), command, ANSWER_LIMIT)
        .toCompletableFuture()
        .join();
  }
}
