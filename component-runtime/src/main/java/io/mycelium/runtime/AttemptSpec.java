package io.mycelium.runtime;

import io.mycelium.api.FileLists;
import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The specification of one attempt. The runner builds it from the task's order, and each step on
 * the way to the process adds its own part. The process of a Java component builds one too, so the
 * record names only types of this module and of the component API.
 *
 * @param attempt its number, from 1
 * @param input at most {@link TaskContext#MAX_INPUT_BYTES} bytes
 * @param folders where its input and output files are
 * @param port the port that it may listen on; 0 for none
 * @param isCheck whether it is a health check of the attempt that has this port
 * @param settings the only ones that its program sees; null to follow the component's
 * @param adoptable null if its program must end with this JVM
 */
public record AttemptSpec(
    TaskId task,
    long attempt,
    String operation,
    byte[] input,
    Options options,
    AttemptListener listener,
    AttemptFolders folders,
    int port,
    boolean isCheck,
    @Nullable Map<String, String> settings,
    @Nullable Adoptable adoptable) {

  /**
   * The task's options for the attempt. No step changes them.
   *
   * @param files its input files
   * @param sharesSandbox whether other items of its job or step may run in its sandbox before it
   * @param erasable whether the task can be erased
   * @param standing whether a service or resident owns the task, so that nobody waits for a result
   * @param resident the name of that resident; empty for none
   * @param baseline the live settings of its job or run; null for the current ones
   * @param adoption null if the task would not adopt a program that outlives this JVM
   */
  public record Options(
      List<FileLists.Entry> files,
      boolean sharesSandbox,
      boolean erasable,
      boolean standing,
      String resident,
      Claim claim,
      @Nullable Map<String, String> baseline,
      @Nullable Adoption adoption) {
    /** A plain task without files. */
    public static final Options NONE = plain(false);

    private static Options plain(boolean standing) {
      return new Options(List.of(), false, false, standing, "", Claim.NONE, null, null);
    }
  }

  /**
   * The attempt's claim on the node.
   *
   * @param milliCpus the thousandths of processors that it has reserved
   * @param memoryBytes the memory of its program; 0 for what its release declares
   * @param priority its priority if it has to wait
   * @param submitter whose turn it takes then; empty if that is unknown
   * @param job the job within that submitter's turn; empty for none
   */
  public record Claim(int milliCpus, long memoryBytes, int priority, String submitter, String job) {
    /** No processors, and the default priority. */
    public static final Claim NONE = new Claim(0, 0, 0, "", "");
  }

  /**
   * The task's terms for a program that outlives this JVM.
   *
   * @param resumes whether an earlier JVM has started the program, which must not start again
   * @param continuation how long it runs on when the node is cut off
   * @param lostAfter how long the task waits for it; null for the default
   */
  public record Adoption(boolean resumes, Duration continuation, @Nullable Duration lostAfter) {
    /** The program is killed when its node's lease and this continuation have ended. */
    public static Adoption never(Duration continuation) {
      return new Adoption(false, continuation, Duration.ZERO);
    }

    /** Whether no later JVM takes the program over. */
    public boolean isNever() {
      return !resumes && Duration.ZERO.equals(lostAfter);
    }
  }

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

  /** An attempt to which no step has added anything yet. */
  public static AttemptSpec of(
      TaskId task, long attempt, String operation, byte[] input, Options options) {
    return new AttemptSpec(
        task,
        attempt,
        operation,
        input,
        options,
        AttemptListener.NONE,
        AttemptFolders.NONE,
        0,
        false,
        null,
        null);
  }

  /** An attempt of a plain task. */
  public static AttemptSpec of(TaskId task, long attempt, String operation, byte[] input) {
    return of(task, attempt, operation, input, Options.NONE);
  }

  /** Whether an earlier JVM has started its program. */
  public boolean resumes() {
    return options.adoption() != null && options.adoption().resumes();
  }

  /** A copy with another listener. */
  public AttemptSpec reportingTo(AttemptListener other) {
    return new AttemptSpec(
        task, attempt, operation, input, options, other, folders, port, isCheck, settings,
        adoptable);
  }

  /** A copy with its folders. */
  public AttemptSpec in(AttemptFolders own) {
    return new AttemptSpec(
        task, attempt, operation, input, options, listener, own, port, isCheck, settings,
        adoptable);
  }

  /** A copy with a port. */
  public AttemptSpec on(int chosen) {
    return new AttemptSpec(
        task, attempt, operation, input, options, listener, folders, chosen, isCheck, settings,
        adoptable);
  }

  /** A copy with the settings that its program sees. */
  public AttemptSpec withSettings(@Nullable Map<String, String> values) {
    return new AttemptSpec(
        task, attempt, operation, input, options, listener, folders, port, isCheck, values,
        adoptable);
  }

  /** A copy whose program may outlive this JVM. */
  public AttemptSpec adoptableBy(Adoptable node) {
    return new AttemptSpec(
        task, attempt, operation, input, options, listener, folders, port, isCheck, settings, node);
  }

  /** A silent check of this attempt, which needs neither the journal nor room on the node. */
  public AttemptSpec check(String checking, AttemptFolders own) {
    return new AttemptSpec(
        task,
        attempt,
        checking,
        input,
        Options.plain(options.standing()),
        AttemptListener.NONE,
        own,
        port,
        true,
        null,
        null);
  }
}
