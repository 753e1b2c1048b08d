package io.mycelium.runtime;

import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskId;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to run.
 *
 * @param task the task
 * @param attempt its number, from 1
 * @param operation the operation's name
 * @param input at most {@link TaskContext#MAX_INPUT_BYTES} bytes
 * @param listener receives its progress and log lines
 * @param folders its input and output files
 * @param priority its priority if it has to wait on the node
 * @param port the port that it may listen on; 0 for none
 * @param isCheck whether it is a health check of the attempt that has this port
 * @param standing whether a service or resident owns its task, so that nobody waits for a result
 * @param submitter whose turn it takes if it has to wait on the node; empty if that is unknown
 * @param job the job within that submitter's turn; empty for none
 * @param milliCpus the thousandths of processors that it has reserved
 * @param settings the only ones that its program sees; null to follow the component's
 * @param resident the name of the resident that owns its task; empty for none
 */
public record AttemptSpec(
    TaskId task,
    long attempt,
    String operation,
    byte[] input,
    Listener listener,
    AttemptFolders folders,
    int priority,
    int port,
    boolean isCheck,
    boolean standing,
    String submitter,
    String job,
    int milliCpus,
    @Nullable Map<String, String> settings,
    String resident) {
  /** Receives a task's updates, on threads of the runtime and the task; must not block for long. */
  public interface Listener {
    /** The task's progress; throttled. */
    void progress(double fraction, String message);

    /** The task's status as JSON text, or empty; throttled like progress. */
    default void status(String json) {}

    /** A line for the task's log. */
    void log(String line);

    /** The resources that the attempt's program has used; its outcome follows. */
    default void used(AttemptUsage usage) {}

    /** The attempt's program has had this hidden input. The last call counts for its result. */
    default void had(HiddenInput hiddenInput) {}

    /** The node's disk has no room for what the attempt writes; its failure follows. */
    default void outOfRoom() {}

    /** Empty if the attempt must end with this JVM. */
    default Optional<Adoptable> adoptable() {
      return Optional.empty();
    }

    /** Whether the attempt is an item of a batch, so that {@link #next} may name another. */
    default boolean isBatched() {
      return false;
    }

    /**
     * Takes the outcome and the outputs of a program whose sandbox can run another item, and puts
     * that item's inputs into the same folders. May block.
     *
     * <p>INVARIANT: the sandbox still runs, so no path below the entries of the output folder may
     * be followed.
     *
     * @return empty to end the sandbox; the outcome is then reported as usual
     */
    default Optional<Next> next(TaskOutcome outcome) {
      return Optional.empty();
    }
  }

  /** The next item of a batch. */
  public record Next(TaskId task, byte[] input) {}

  /** Refuses an input above the limit and an attempt below 1. */
  public AttemptSpec {
    if (input.length > TaskContext.MAX_INPUT_BYTES) {
      throw new IllegalArgumentException(
          "input of task %s has %d bytes, limit %d"
              .formatted(task, input.length, TaskContext.MAX_INPUT_BYTES));
    }
    if (attempt < 1) {
      throw new IllegalArgumentException("attempt of task %s is %d".formatted(task, attempt));
    }
  }

  /** An attempt of an unknown submitter. */
  public AttemptSpec(
      TaskId task,
      long attempt,
      String operation,
      byte[] input,
      Listener listener,
      AttemptFolders folders,
      int priority,
      int port,
      boolean isCheck,
      boolean standing) {
    this(
        task, attempt, operation, input, listener, folders, priority, port, isCheck, standing, "",
        "", 0, null, "");
  }

  /** An attempt without a port. */
  public AttemptSpec(
      TaskId task,
      long attempt,
      String operation,
      byte[] input,
      Listener listener,
      AttemptFolders folders,
      int priority) {
    this(task, attempt, operation, input, listener, folders, priority, 0, false, false);
  }

  /** An attempt of the default priority. */
  public AttemptSpec(
      TaskId task,
      long attempt,
      String operation,
      byte[] input,
      Listener listener,
      AttemptFolders folders) {
    this(task, attempt, operation, input, listener, folders, 0);
  }

  /** An attempt that uses no files. */
  public AttemptSpec(
      TaskId task, long attempt, String operation, byte[] input, Listener listener) {
    this(task, attempt, operation, input, listener, AttemptFolders.NONE);
  }

  /** Whether an earlier JVM has started its program. */
  public boolean resumes() {
    return listener.adoptable().filter(Adoptable::resumes).isPresent();
  }

  /** A copy with a port. */
  public AttemptSpec on(int chosen) {
    return new AttemptSpec(
        task, attempt, operation, input, listener, folders, priority, chosen, isCheck, standing,
        submitter, job, milliCpus, settings, resident);
  }

  /** A copy for the next item of its batch. */
  public AttemptSpec of(Next next) {
    return new AttemptSpec(
        next.task(),
        attempt,
        operation,
        next.input(),
        listener,
        folders,
        priority,
        port,
        isCheck,
        standing,
        submitter,
        job,
        milliCpus,
        settings,
        resident);
  }
}
