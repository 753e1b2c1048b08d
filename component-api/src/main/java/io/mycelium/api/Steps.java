package io.mycelium.api;

import io.mycelium.api.FileLists.Entry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs the steps of a workflow, and reuses equal work. Since API 0.1.2.
 *
 * <p>A <em>run</em> is a task of this component with an attempt on this node. Its steps have the
 * rights of whoever submitted it. A step's task is named after its work, so a later attempt that
 * repeats the calls finds the same tasks. The run gets no folder of inputs: it passes files on by
 * their digests, and names its own outputs in the file {@value #OUTPUTS}.
 *
 * <p>A call that the fleet does not answer throws {@link java.io.UncheckedIOException}, and can be
 * repeated. A refusal is an {@link IllegalArgumentException}.
 */
public interface Steps {
  /**
   * The output file of a run whose content, as {@link FileLists#encode} writes it, is its outputs.
   */
  String OUTPUTS = ".mycelium-outputs";

  /** The most files in the arguments of one call, and the most tasks. */
  int MAX_PER_CALL = 2 * FileNames.MAX_FILES;

  /**
   * The fields that all tasks of a step share.
   *
   * @param versions a range; for {@link #start}, the version that {@link #resolve} has chosen
   * @param arguments each like {@code key=text} or {@code key:=JSON}
   * @param options the options of a task; nodes may be given by name. With {@code stdout=true},
   *     {@link #start} adds the result of a task that wrote files to its outputs, as {@code
   *     ./stdout}
   * @param reuse whether earlier work is taken; if empty, only if the key covers all its inputs
   * @param itemArguments whether its items bring further arguments, so that {@link #resolve} misses
   *     none. Since API 0.1.3
   * @param rerun whether its tasks run even if they could be reused. Their results then replace the
   *     earlier ones; those of a limited token only for that token. From the first call of {@link
   *     #start}, which needs no items, until the step is recorded as succeeded, no earlier result
   *     of its operation is reused. Since API 0.1.3
   */
  record Step(
      String name,
      String component,
      String versions,
      String operation,
      List<String> arguments,
      Map<String, String> options,
      Optional<Boolean> reuse,
      boolean itemArguments,
      boolean rerun) {
    /** A step whose items have no arguments, and which repeats no reusable work. */
    public Step(
        String name,
        String component,
        String versions,
        String operation,
        List<String> arguments,
        Map<String, String> options,
        Optional<Boolean> reuse) {
      this(name, component, versions, operation, arguments, options, reuse, false, false);
    }

    /** The same step for other versions. Since API 0.1.3. */
    public Step withVersions(String range) {
      return new Step(
          name, component, range, operation, arguments, options, reuse, itemArguments, rerun);
    }
  }

  /**
   * The release of a step.
   *
   * @param content a digest of the release and its dependencies
   * @param settings a digest of the component's live settings, which also changes with its secrets
   * @param whyNotReused empty if the step takes earlier work
   * @param parallel how many open tasks keep the fleet busy
   * @param variables those of arguments, such as {@code MYCELIUM_INPUT_RATE}, that the operation's
   *     command names or that it declares as inputs. Since API 0.1.4
   * @param outputs the patterns of the files that the operation declares. Since API 0.1.4
   */
  record Resolved(
      String version,
      String content,
      String settings,
      String whyNotReused,
      int parallel,
      List<String> variables,
      List<String> outputs) {
    /** The release of a step whose operation names no argument or output. */
    public Resolved(
        String version, String content, String settings, String whyNotReused, int parallel) {
      this(version, content, settings, whyNotReused, parallel, List.of(), List.of());
    }
  }

  /**
   * One task of a step.
   *
   * @param files its input files, or {@linkplain FileLists lists} of them
   * @param arguments beside those of the step; each is a string, unless the operation declares its
   *     type. Since API 0.1.3
   */
  record Item(String name, List<Entry> files, Map<String, String> arguments) {
    /** An item without arguments of its own. */
    public Item(String name, List<Entry> files) {
      this(name, files, Map.of());
    }
  }

  /** How far the task of an item is. */
  enum State {
    /** There is no task yet, because this is a dry run or the fleet can't take it now. */
    NEW,
    /** The task has not ended. */
    OPEN,
    /** The task has succeeded. */
    SUCCEEDED,
    /** The task was refused, has failed or was cancelled. */
    FAILED
  }

  /**
   * The task of an item.
   *
   * @param task its id; empty if it was refused
   * @param own whether this run has started it since its submission or latest retry
   * @param reason why it has failed or can't start, or why an earlier task is not reused
   * @param outputs files or lists; of a task that wrote none, its result as the file {@code stdout}
   * @param startedMs when an earlier run's task that has succeeded began to run, since the epoch;
   *     otherwise 0. Since API 0.1.3
   * @param unfinishedRerun always empty from a node of version 0.5.0 or later, which itself has the
   *     next run finish a {@linkplain Step#rerun rerun}. Since API 0.1.3
   * @param parallel from {@link #await}: how many tasks of its step to keep open at least, since
   *     the last ones were short; else 0. Since API 0.1.4
   */
  record Status(
      State state,
      String task,
      boolean own,
      String reason,
      List<Entry> outputs,
      long startedMs,
      String unfinishedRerun,
      int parallel) {
    /** The status of a task that says nothing about the pace of its step. */
    public Status(
        State state,
        String task,
        boolean own,
        String reason,
        List<Entry> outputs,
        long startedMs,
        String unfinishedRerun) {
      this(state, task, own, reason, outputs, startedMs, unfinishedRerun, 0);
    }

    /** The status of any task but an earlier run's that has succeeded. */
    public Status(State state, String task, boolean own, String reason, List<Entry> outputs) {
      this(state, task, own, reason, outputs, 0, "");
    }
  }

  /**
   * The progress of a step.
   *
   * @param needs the steps whose outputs it reads
   * @param release as {@code COMPONENT@VERSION}
   * @param state {@code waiting}, {@code running}, {@code succeeded}, {@code failed} or {@code
   *     stopped}
   * @param items how many are known so far
   * @param reason why it runs, waits or has failed
   * @param changed the items whose state is new
   */
  record Progress(
      String step,
      List<String> needs,
      String release,
      String operation,
      String state,
      int items,
      String reason,
      List<ItemState> changed) {}

  /**
   * An item's task, and its state: {@code running}, {@code ran}, {@code reused} or {@code failed}.
   */
  record ItemState(String item, String task, String state) {}

  /** The input files of a run, or lists of them. */
  List<Entry> inputs(TaskId run);

  /** The content of a list. */
  byte[] read(TaskId run, Entry list);

  /**
   * Some bytes of a stored file from an offset on; none only at its end. Since API 0.1.3.
   *
   * @throws UnsupportedOperationException from an implementation for an earlier API
   */
  default byte[] content(TaskId run, Entry file, long offset) {
    throw new UnsupportedOperationException("reading a file needs the component API 0.1.3");
  }

  /** Stores a list on two nodes. */
  Entry write(TaskId run, byte[] list);

  /**
   * Checks a step, and chooses its releases and settings. All attempts of the run keep these once
   * it has started a task, so resolve all steps before that.
   */
  Resolved resolve(TaskId run, Step step);

  /**
   * Finds the tasks of these items, and submits the missing ones unless this is a dry run.
   *
   * @return in the order of the items; a large answer ends early, so ask again for the rest
   */
  List<Status> start(TaskId run, Step step, List<Item> items, boolean dryRun);

  /**
   * Like {@link #start} outside of a dry run, but the answer ends once it has {@code room} items
   * that have not succeeded. So one call can find the earlier work of many items, and still submits
   * few. Since API 0.1.3.
   */
  default List<Status> startWithin(TaskId run, Step step, List<Item> items, int room) {
    return start(run, step, items.subList(0, Math.min(room, items.size())), false);
  }

  /**
   * Waits until one of these tasks has ended, and returns some that have, each as not the run's
   * own. Unless {@link #start} has said that it is, ask that again: it checks whether the task may
   * be reused.
   */
  List<Status> await(TaskId run, List<String> tasks, Duration atMost);

  /**
   * Adds to the run's record in the event log, from which its progress and its history are shown.
   */
  void record(TaskId run, long attempt, List<Progress> steps);

  /** If the run is cancelled or has ended, cancels those of these tasks that it has started. */
  void cancel(TaskId run, List<String> tasks);
}
