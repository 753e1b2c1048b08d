package io.mycelium.actors.task;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.runtime.FailureCode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The port through which a task waits for the job of its option {@code after-job}. */
@FunctionalInterface
public interface AwaitedJobs {
  /** A port without jobs. */
  AwaitedJobs NONE =
      job -> CompletableFuture.completedFuture(Optional.of(End.failed("there is no job " + job)));

  /**
   * The end of a job.
   *
   * @param outputs those of all items, as {@code ITEM/FILE}, or lists of them
   * @param failure why there are none, with its {@link FailureCode}; empty after a success
   */
  record End(List<TaskFile> outputs, String failure) {
    /** The job has not succeeded. */
    public static End failed(String why) {
      return new End(List.of(), FailureCode.marked(PredecessorDecisions.FAILED, why));
    }

    /** The job has succeeded, but its outputs can't be passed on. */
    public static End unavailable(String why) {
      return new End(List.of(), FailureCode.marked(PredecessorDecisions.UNAVAILABLE, why));
    }
  }

  /** Completes with the job's end, or with nothing after some seconds; never fails. */
  CompletableFuture<Optional<End>> endOf(String job);
}
