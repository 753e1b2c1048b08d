package io.mycelium.actors.agent.runner;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.AdoptionTerms;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Lane;
import io.mycelium.runtime.Adoptable;
import io.mycelium.runtime.AttemptUsage;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.HiddenInput;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.health.Health;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A loaded slot as its runner uses it. Calls return at once; the listener is called from any
 * thread.
 */
public interface SlotTasks {
  /**
   * Begins an attempt. Exactly one of the listener's three outcomes follows, also after a cancel.
   */
  Running run(Call call, Listener listener);

  /**
   * The token of an attempt that an earlier incarnation has left, until it is resumed or dropped.
   */
  default Optional<String> found(LeaseHolder attempt) {
    return Optional.empty();
  }

  /**
   * Kills a {@linkplain #found found} attempt, or drops the stored outcome of one that has ended.
   */
  default void forget(LeaseHolder attempt) {}

  /**
   * Allows an attempt's program to outlive this incarnation.
   *
   * @param milliCpus the processors that it has reserved
   * @param continuation how long it runs on when the node is cut off
   */
  record Adoption(AdoptionTerms terms, int milliCpus, Duration continuation) {}

  /**
   * One attempt to run.
   *
   * @param files its input files
   * @param folder its private folder, in which those files are; null until it has one
   * @param priority its priority if it has to wait on the node
   * @param erasable whether its task can be erased
   * @param standing whether a service or resident owns its task
   * @param lane whose turn it takes if it has to wait on the node
   * @param batch whether its input is a batch of a job's items
   * @param milliCpus the thousandths of processors that it has reserved
   * @param adoption null if it ends with this incarnation
   * @param settings the live settings of its job or run; null for the current ones
   */
  record Call(
      LeaseHolder holder,
      String operation,
      byte[] input,
      List<TaskFile> files,
      @Nullable Path folder,
      int priority,
      boolean erasable,
      boolean standing,
      Lane lane,
      boolean batch,
      int milliCpus,
      @Nullable Adoption adoption,
      @Nullable Map<String, String> settings) {

    /** An attempt of an unknown submitter. */
    public Call(
        LeaseHolder holder,
        String operation,
        byte[] input,
        List<TaskFile> files,
        @Nullable Path folder,
        int priority,
        boolean erasable,
        boolean standing) {
      this(
          holder, operation, input, files, folder, priority, erasable, standing, Lane.NONE, false,
          0, null, null);
    }

    /** An attempt without files. */
    public Call(TaskId task, long attempt, String operation, byte[] input) {
      this(new LeaseHolder(task, attempt), operation, input, List.of(), null, 0, false, false);
    }

    /** This call with its private folder. */
    public Call in(Path root) {
      return new Call(
          holder, operation, input, files, root, priority, erasable, standing, lane, batch,
          milliCpus, adoption, settings);
    }

    /** Whether it resumes a {@linkplain SlotTasks#found found} attempt, and must start nothing. */
    public boolean resumes() {
      return adoption != null && adoption.terms().resume() != null;
    }

    /** The name of the resident that owns its task; empty for none. */
    public String resident() {
      return standing && TaskOrigin.claimedBy(holder.task()) instanceof TaskOrigin.Resident own
          ? own.resident()
          : "";
    }

    static Call of(RunnerCommand.Start start) {
      AdoptionTerms terms = start.adoption();
      return new Call(
          start.lease().holder(),
          start.operation(),
          start.input(),
          start.files(),
          null,
          start.priority(),
          start.erasable(),
          start.standing(),
          start.lane(),
          start.batch(),
          start.milliCpus(),
          terms == null
              ? null
              : new Adoption(terms, start.milliCpus(), Duration.ofMillis(start.continueMs())),
          start.settings());
    }
  }

  /** An attempt that was begun. */
  interface Running {
    /** Tells the attempt to stop; its outcome is still reported. */
    void cancel();

    /** The memory that the attempt's program waits for on the node; 0 if it does not wait. */
    default long awaitedBytes() {
      return 0;
    }

    /** Cancels the attempt only if it still waits for memory; true if it will never start. */
    default boolean giveBack() {
      return false;
    }

    /** Whether it has ended, and no process can write its output files any more. */
    default boolean hasClosedOutputs() {
      return false;
    }
  }

  /** Receives the updates of one attempt: core types only, errors as rendered text. */
  interface Listener {
    /** The attempt's progress, from 0 to 1. */
    void progress(double fraction, String message);

    /** The attempt's structured status as JSON text, or empty. */
    default void status(String json) {}

    /** The attempt's health has changed; only for an operation with a health check. */
    default void health(Health health) {}

    /** A line of the attempt's log. */
    void log(String line);

    /** The attempt has stored these files; its outcome follows on the same thread. */
    default void stored(AttemptFiles files) {}

    /** See {@link AttemptSpec.Listener#used}. */
    default void used(AttemptUsage usage) {}

    /** See {@link AttemptSpec.Listener#had}. */
    default void had(HiddenInput hiddenInput) {}

    /** The node lacks disk space for the attempt; its failure follows. */
    default void outOfRoom() {}

    /** See {@link AttemptSpec.Listener#adoptable}. */
    default Optional<Adoptable> adoptable() {
      return Optional.empty();
    }

    /** See {@link Adoptable#declared}. */
    default void declared(String token) {}

    /** See {@link Adoptable#lost}. */
    default void lost() {}

    /** See {@link AttemptSpec.Listener#isBatched}. */
    default boolean isBatched() {
      return false;
    }

    /** See {@link AttemptSpec.Listener#next}. */
    default Optional<AttemptSpec.Next> next(TaskOutcome outcome) {
      return Optional.empty();
    }

    /** The code of its failure, which follows; without one, the operation itself has failed. */
    default void failing(FailureCode code) {}

    /** The attempt has succeeded. */
    void succeeded(byte[] result);

    /** The attempt has failed. */
    void failed(String reason);

    /** The attempt has stopped on request. */
    void cancelled();
  }
}
