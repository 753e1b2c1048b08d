package io.mycelium.actors.task.body;

import io.mycelium.actors.capability.Cpus;
import io.mycelium.actors.capability.Labels;
import io.mycelium.actors.event.Added;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.bundle.MemorySize;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored options that say when, where and how often a task runs. {@code TaskOptionTable}
 * declares them.
 *
 * @param retries how often a failed operation is repeated
 * @param priority higher ones leave a queue first
 * @param at the earliest start; null for now
 * @param after the predecessors, which must succeed first; sorted, each once
 * @param milliCpus the thousandths of processors that an attempt reserves on its node
 * @param where the {@link Labels} that the node must have
 * @param batch the size of groups in a request or a schedule. A stored job that has it is from
 *     0.4.0 or earlier, where that many items shared a task, and so is a task that has it
 * @param afterJob the job that must succeed first; null for none
 * @param reuse true in a request or a job's template whose tasks are steps; else null
 * @param lostAfter how long the fleet waits for a paused attempt; null for the fleet's setting
 * @param baseline set by a job or a run, not by a user; null if each attempt takes what is current
 * @param allowKilled true if it succeeds although leftover processes were killed; else null
 * @param groupSize how many short items of a job travel together; with 1, no item shares a sandbox.
 *     Null for the default
 * @param memoryBytes the memory of each attempt of a program; null for what its release declares
 */
public record Scheduling(
    int retries,
    int priority,
    @Nullable Instant at,
    List<TaskId> after,
    int milliCpus,
    List<String> where,
    @Added @Nullable Integer batch,
    @Added @Nullable String afterJob,
    @Added @Nullable Boolean reuse,
    @Added @Nullable Duration lostAfter,
    @Added @Nullable Baseline baseline,
    @Added @Nullable Boolean allowKilled,
    @Added @Nullable Integer groupSize,
    @Added @Nullable Long memoryBytes) {
  /** The highest priority; its negative is the lowest. */
  public static final int MAX_PRIORITY = 100;

  /** The most predecessors. */
  public static final int MAX_AFTER = 100;

  /** The most items of a group. */
  public static final int MAX_BATCH = 500;

  /** No option is set. */
  public static final Scheduling NONE = new Scheduling(0, 0, null, List.of(), 0, List.of());

  /** Sorts the lists, and refuses those that are too long. */
  public Scheduling {
    after = List.copyOf(new TreeSet<>(after));
    where = Labels.checked(where);
    if (after.size() > MAX_AFTER) {
      throw new IllegalArgumentException(
          "option after names %d tasks, the limit is %d; collect their outputs in several steps"
              .formatted(after.size(), MAX_AFTER));
    }
    if (afterJob != null && after.contains(predecessor(afterJob))) {
      throw new IllegalArgumentException(
          "option after names %s, which stands for the job of after-job; leave it out"
              .formatted(predecessor(afterJob)));
    }
    if (reuse != null && (at != null || !after.isEmpty() || afterJob != null || batch != null)) {
      throw new IllegalArgumentException(
          "option reuse goes with none of at, after, after-job and batch; leave one out, or write the steps as a pipeline");
    }
  }

  /** Options without any of the added ones. */
  public Scheduling(
      int retries,
      int priority,
      @Nullable Instant at,
      List<TaskId> after,
      int milliCpus,
      List<String> where) {
    this(
        retries, priority, at, after, milliCpus, where, null, null, null, null, null, null, null,
        null);
  }

  private static TaskId predecessor(String job) {
    return TaskOrigin.OfJob.idOf(job);
  }

  /** The tasks that must succeed first, and then the job as {@code job.NAME}. */
  public List<TaskId> predecessors() {
    return afterJob == null
        ? after
        : Stream.concat(after.stream(), Stream.of(predecessor(afterJob))).toList();
  }

  /** The value of the option batch; null if it is not set. */
  public @Nullable Integer batchSize() {
    return groupSize == null ? batch : groupSize;
  }

  /** The options of an item's own task. */
  public Scheduling unbatched() {
    return changed(
        draft -> {
          draft.batch = null;
          draft.groupSize = hasOwnSandbox() ? groupSize : null;
          draft.reuse = null;
        });
  }

  /** The options of a job in which each item is a task. */
  public Scheduling grouped() {
    return withBatch(null).changed(draft -> draft.groupSize = batchSize());
  }

  /** Whether an item with these options shares no sandbox with others. */
  public boolean hasOwnSandbox() {
    return Objects.equals(groupSize, 1);
  }

  /** The same options with another size of batches, or with none. */
  public Scheduling withBatch(@Nullable Integer items) {
    return changed(draft -> draft.batch = items);
  }

  /** The same options with another job to wait for, or with none. */
  public Scheduling withAfterJob(@Nullable String job) {
    return changed(draft -> draft.afterJob = job);
  }

  Scheduling with(@Nullable Baseline other) {
    return changed(draft -> draft.baseline = other);
  }

  /** Whether the task waits for a time or for other tasks. */
  public boolean defersStart() {
    return at != null || !predecessors().isEmpty();
  }

  /** The same options for a task that waits neither for a time nor for other tasks. */
  public Scheduling immediate() {
    return withAfterJob(null)
        .changed(
            draft -> {
              draft.at = null;
              draft.after = List.of();
            });
  }

  private Scheduling changed(Consumer<Draft> change) {
    Draft draft = new Draft();
    change.accept(draft);
    return new Scheduling(
        retries,
        priority,
        draft.at,
        draft.after,
        milliCpus,
        where,
        draft.batch,
        draft.afterJob,
        draft.reuse,
        lostAfter,
        draft.baseline,
        allowKilled,
        draft.groupSize,
        memoryBytes);
  }

  /** The options that a copy may change. */
  private final class Draft {
    @Nullable Instant at = at();
    List<TaskId> after = after();
    @Nullable Integer batch = batch();
    @Nullable Integer groupSize = groupSize();
    @Nullable String afterJob = afterJob();
    @Nullable Boolean reuse = reuse();
    @Nullable Baseline baseline = baseline();
  }

  /** The options that are set, as a submission has them. Stored body digests depend on it. */
  public Map<String, String> options() {
    Map<String, String> set = new TreeMap<>();
    set.put("retries", retries == 0 ? "" : Integer.toString(retries));
    set.put("priority", priority == 0 ? "" : Integer.toString(priority));
    set.put("at", at == null ? "" : at.toString());
    set.put("after", after.stream().map(TaskId::value).collect(Collectors.joining(",")));
    set.put("cpus", milliCpus == 0 ? "" : Cpus.text(milliCpus));
    set.put("where", String.join(",", where));
    set.put("batch", Objects.toString(batchSize(), ""));
    set.put("after-job", afterJob == null ? "" : afterJob);
    set.put("reuse", reuse == null ? "" : reuse.toString());
    set.put("lost-after", lostAfter == null ? "" : lostAfter.toString());
    set.put("allow-killed", allowKilled == null ? "" : allowKilled.toString());
    set.put("memory", memoryBytes == null ? "" : MemorySize.text(memoryBytes));
    set.values().removeIf(String::isEmpty);
    return set;
  }
}
