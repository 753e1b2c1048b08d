package io.mycelium.fleet.api;

import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskId;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A task as it is submitted.
 *
 * @param id chosen by the submitter
 * @param kind {@code run-component}, {@code network-coordination}, {@code manage-storage} or {@code
 *     host-virtual-machine}
 * @param component the component that a {@code run-component} task runs, else empty
 * @param versions the range of acceptable versions, {@code *} for any
 * @param operation the operation of the component
 * @param input the input, by convention JSON
 * @param options the further settings: {@code node}, {@code zone}, {@code not-on} and {@code
 *     requires} restrict the placement; the methods below set further ones
 * @param traceparent the W3C trace context for its events; empty for none
 * @param files its input files, which must have been uploaded
 */
public record TaskSubmission(
    TaskId id,
    String kind,
    String component,
    String versions,
    String operation,
    byte[] input,
    Map<String, String> options,
    String traceparent,
    List<NamedFile> files) {
  /** The most options of a task. */
  public static final int MAX_OPTIONS = 32;

  /** Refuses an input or options over the limit. */
  public TaskSubmission {
    if (input.length > TaskContext.MAX_INPUT_BYTES) {
      throw new IllegalArgumentException(
          "input of task %s has %d bytes, the limit is %d; put it into a file or a component"
              .formatted(id, input.length, TaskContext.MAX_INPUT_BYTES));
    }
    if (options.size() > MAX_OPTIONS) {
      throw new IllegalArgumentException(
          "task %s has %d options, the limit is %d".formatted(id, options.size(), MAX_OPTIONS));
    }
    options = Map.copyOf(options);
    files = List.copyOf(files);
  }

  /** A task without files, outside any trace. */
  public TaskSubmission(
      TaskId id,
      String kind,
      String component,
      String versions,
      String operation,
      byte[] input,
      Map<String, String> options) {
    this(id, kind, component, versions, operation, input, options, "", List.of());
  }

  /** An operation of any version of a component, on any node. */
  public static TaskSubmission of(TaskId id, String component, String operation, byte[] input) {
    return new TaskSubmission(id, "run-component", component, "*", operation, input, Map.of());
  }

  /** The same task in a trace. */
  public TaskSubmission traced(String context) {
    return new TaskSubmission(
        id, kind, component, versions, operation, input, options, context, files);
  }

  /** The same task with these input files. */
  public TaskSubmission withFiles(List<NamedFile> inputs) {
    return new TaskSubmission(
        id, kind, component, versions, operation, input, options, traceparent, inputs);
  }

  /** The same task with one option set or replaced. */
  public TaskSubmission withOption(String name, String value) {
    Map<String, String> all = new HashMap<>(options);
    all.put(name, value);
    return new TaskSubmission(
        id, kind, component, versions, operation, input, all, traceparent, files);
  }

  /** The same task, whose operation is repeated up to this often if it fails. */
  public TaskSubmission withRetries(int retries) {
    return withOption("retries", Integer.toString(retries));
  }

  /** The same task with a priority from -100 to 100; higher ones leave a queue first. */
  public TaskSubmission withPriority(int priority) {
    return withOption("priority", Integer.toString(priority));
  }

  /** The same task, which reserves this many processors on its node. */
  public TaskSubmission withCpus(double cpus) {
    return withOption("cpus", Double.toString(cpus));
  }

  /** The same task, whose program reserves this much memory on its node, and may use no more. */
  public TaskSubmission withMemory(long bytes) {
    return withOption("memory", Long.toString(bytes));
  }

  /** The same task, which does not start before this time. */
  public TaskSubmission at(Instant time) {
    return withOption("at", time.toString());
  }

  /** The same task, which also waits for this one to succeed, and gets its output files. */
  public TaskSubmission after(TaskId predecessor) {
    return withItem("after", predecessor.value());
  }

  /** The same task, whose node must also have this label. */
  public TaskSubmission where(String key, String value) {
    return withItem("where", key + "=" + value);
  }

  private TaskSubmission withItem(String name, String item) {
    String before = options.getOrDefault(name, "");
    return withOption(name, before.isEmpty() ? item : before + "," + item);
  }

  /** The items of an option whose value is a list separated by commas; none if it is absent. */
  public static List<String> items(Map<String, String> options, String name) {
    return Stream.of(options.getOrDefault(name, "").split(",", -1))
        .map(String::strip)
        .filter(item -> !item.isEmpty())
        .toList();
  }
}
