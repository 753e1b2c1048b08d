package io.mycelium.actors.task.body;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.event.Added;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.api.FileLists;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskContext;
import io.mycelium.runtime.event.EventType;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One operation with its input, its demands and its limits.
 *
 * @param operation 1 to {@value #MAX_OPERATION_LENGTH} characters
 * @param input at most {@link TaskContext#MAX_INPUT_BYTES} bytes; not copied, so nobody writes to
 *     it
 * @param timeLimit how long an attempt may run, measured since it started or its task recovered
 * @param files the input files or {@linkplain FileLists lists} of them, sorted by name
 * @param scheduling null if no such option is set; {@link #options} is never null
 */
public record Work(
    String operation,
    byte[] input,
    Requirements requirements,
    OnCutOff onCutOff,
    Duration timeLimit,
    @Added List<TaskFile> files,
    @Added @Nullable Scheduling scheduling) {
  /** The longest name of an operation, in characters. */
  public static final int MAX_OPERATION_LENGTH = 128;

  /** The longest time limit: a virtual machine runs until it is told to stop. */
  public static final Duration MAX_TIME_LIMIT = Duration.ofDays(3650);

  /** The longest name of a zone, in characters. */
  public static final int MAX_ZONE_LENGTH = 64;

  /** Refuses values beyond the limits. */
  public Work {
    if (operation.isBlank() || operation.length() > MAX_OPERATION_LENGTH) {
      throw new IllegalArgumentException(
          "operation '%s' has %d characters, allowed are 1 to %d"
              .formatted(operation, operation.length(), MAX_OPERATION_LENGTH));
    }
    if (input.length > TaskContext.MAX_INPUT_BYTES) {
      throw new IllegalArgumentException(
          "input has %d bytes, the limit is %d: give the data as an input file"
              .formatted(input.length, TaskContext.MAX_INPUT_BYTES));
    }
    if (!timeLimit.isPositive() || timeLimit.compareTo(MAX_TIME_LIMIT) > 0) {
      throw new IllegalArgumentException(
          "time limit is %s, allowed is more than 0 and at most %s"
              .formatted(timeLimit, MAX_TIME_LIMIT));
    }
    scheduling = Scheduling.NONE.equals(scheduling) ? null : scheduling;
    files = Objects.<List<TaskFile>>requireNonNullElse(files, List.of());
    if (!files.isEmpty()) {
      FileLists.checkPacked(files.stream().map(TaskFile::name).toList());
      files = files.stream().sorted(Comparator.comparing(TaskFile::name)).toList();
    }
  }

  /** Work without scheduling options. */
  public Work(
      String operation,
      byte[] input,
      Requirements requirements,
      OnCutOff onCutOff,
      Duration timeLimit,
      List<TaskFile> files) {
    this(operation, input, requirements, onCutOff, timeLimit, files, null);
  }

  /** Work without input files. */
  public Work(
      String operation,
      byte[] input,
      Requirements requirements,
      OnCutOff onCutOff,
      Duration timeLimit) {
    this(operation, input, requirements, onCutOff, timeLimit, List.of());
  }

  /** The scheduling options; never null. */
  public Scheduling options() {
    return scheduling == null ? Scheduling.NONE : scheduling;
  }

  /** The same work with these scheduling options. */
  public Work with(Scheduling options) {
    return new Work(operation, input, requirements, onCutOff, timeLimit, files, options);
  }

  /** The same work with these input files. */
  public Work withFiles(List<TaskFile> inputs) {
    return new Work(operation, input, requirements, onCutOff, timeLimit, inputs, scheduling);
  }

  /** The same work with this input. */
  public Work withInput(byte[] bytes) {
    return new Work(operation, bytes, requirements, onCutOff, timeLimit, files, scheduling);
  }

  /**
   * The requirements on the node.
   *
   * @param memoryBytes free memory beside that of the components
   * @param zone the only zone; null for any
   * @param node the only node; null for any
   * @param notOn nodes that must not run the task; sorted, each once
   * @param capabilities names of {@link Capability capabilities}; sorted, each once
   */
  public record Requirements(
      long memoryBytes,
      @Nullable String zone,
      @Nullable NodeId node,
      List<NodeId> notOn,
      List<String> capabilities) {
    /** The most nodes that a task may exclude. */
    public static final int MAX_NOT_ON = 100;

    /** No demands. */
    public static final Requirements NONE = new Requirements(0, null, null);

    /** Refuses negative memory and a zone without or with too long a name. */
    public Requirements {
      if (memoryBytes < 0) {
        throw new IllegalArgumentException("required memory is %d bytes".formatted(memoryBytes));
      }
      if (zone != null && (zone.isBlank() || zone.length() > MAX_ZONE_LENGTH)) {
        throw new IllegalArgumentException(
            "zone '%s' has %d characters, allowed are 1 to %d"
                .formatted(zone, zone.length(), MAX_ZONE_LENGTH));
      }
      // A node of an earlier build sends neither list.
      notOn = List.copyOf(new TreeSet<>(Objects.requireNonNullElse(notOn, List.of())));
      capabilities = Capability.names(Objects.requireNonNullElse(capabilities, List.of()));
      if (notOn.size() > MAX_NOT_ON) {
        throw new IllegalArgumentException(
            "the task excludes %d nodes, the limit is %d".formatted(notOn.size(), MAX_NOT_ON));
      }
      if (node != null && notOn.contains(node)) {
        throw new IllegalArgumentException(
            "the task is bound to node %s and also excludes it; give only one of the two"
                .formatted(node.shortForm()));
      }
    }

    /** Requirements that exclude no node and need no capability. */
    public Requirements(long memoryBytes, @Nullable String zone, @Nullable NodeId node) {
      this(memoryBytes, zone, node, List.of(), List.of());
    }

    /** Upcasts a stored record whose {@code body} was written before the two lists existed. */
    public static ObjectNode withEmptyLists(ObjectNode stored) {
      ObjectNode requirements = stored.withObject("/body/work/requirements");
      requirements.putArray("notOn");
      requirements.putArray("capabilities");
      return stored;
    }
  }

  /** The behaviour of an attempt whose node is cut off from the fleet. */
  public sealed interface OnCutOff {
    /** The attempt stops. */
    @EventType(name = "Stop")
    record Stop() implements OnCutOff {}

    /** The attempt goes on for this long, in a process that outlives the JVM of its node. */
    @EventType(name = "Continue")
    record Continue(Duration ttl) implements OnCutOff {}

    /** A worker runs and restarts the attempt by itself for this long; on a member it stops. */
    @EventType(name = "Offline")
    record Offline(Duration limit) implements OnCutOff {}
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Work that
        && operation.equals(that.operation)
        && Arrays.equals(input, that.input)
        && requirements.equals(that.requirements)
        && onCutOff.equals(that.onCutOff)
        && timeLimit.equals(that.timeLimit)
        && files.equals(that.files)
        && Objects.equals(scheduling, that.scheduling);
  }

  @Override
  public int hashCode() {
    return 31 * operation.hashCode() + Arrays.hashCode(input);
  }

  @Override
  public String toString() {
    return "%s(%d bytes)".formatted(operation, input.length);
  }
}
