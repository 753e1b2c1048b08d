package io.mycelium.node.attempt;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.file.FileClaims;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Stores a finished log that no event names, and has its task record it. Blocks, and answers
 * whether the log needs nothing more.
 */
public record LateLogs(AttemptStore store, Tasks tasks) implements BiPredicate<LeaseHolder, Path> {
  /** The pause after a refusal of the store, which may last long, as with a full disk. */
  static final Duration RETRY_AFTER = Duration.ofSeconds(10);

  /** Whether a task needs the log of an attempt. */
  public enum Need {
    /** The task has the log, or no use for it. */
    NOTHING,
    /** The task still waits for the attempt, whose outcome may bring the log. */
    UNKNOWN,
    /** The task lacks the log. */
    LOG
  }

  /** The tasks of the fleet. Calls block, and throw without an answer. */
  public interface Tasks {
    /** Asks whether the attempt's task needs its log. */
    Need need(LeaseHolder attempt);

    /** Has the task record a stored log, or after it a standard output. */
    void keep(LeaseHolder attempt, TaskFile log);
  }

  /** The tasks as a member reaches them. */
  public record OfEntities(Entities entities) implements Tasks {
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);

    @Override
    public Need need(LeaseHolder attempt) {
      if (!(ask(attempt, TaskCommand.Describe::new) instanceof TaskReply.Description task)
          || task.content() == TaskReply.Content.ERASED
          || task.logs().stream().anyMatch(kept -> kept.attempt() == attempt.attempt())) {
        return Need.NOTHING;
      }
      return task.attempt() == attempt.attempt() && task.node() != null ? Need.UNKNOWN : Need.LOG;
    }

    @Override
    public void keep(LeaseHolder attempt, TaskFile log) {
      var _ = ask(attempt, replyTo -> new TaskCommand.KeepLog(attempt.attempt(), log, replyTo));
    }

    private TaskReply ask(LeaseHolder attempt, Function<ActorRef<TaskReply>, TaskCommand> command) {
      return entities
          .ask(TaskActor.KEY, attempt.task().value(), command, ANSWER_LIMIT)
          .toCompletableFuture()
          .join();
    }
  }

  @Override
  public boolean test(LeaseHolder attempt, Path log) {
    Need need = tasks.need(attempt);
    if (need == Need.LOG) {
      tasks.keep(attempt, stored(attempt, log));
    }
    return need != Need.UNKNOWN;
  }

  private TaskFile stored(LeaseHolder attempt, Path log) {
    try {
      return store.keepLog(FileClaims.LATE + attempt.task(), log);
    } catch (FileStoreException e) {
      Deadline.pauseUnlessInterrupted(RETRY_AFTER);
      throw e;
    }
  }
}
