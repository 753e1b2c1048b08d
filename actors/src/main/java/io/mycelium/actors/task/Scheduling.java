package io.mycelium.actors.task;

import io.mycelium.actors.capability.Cpus;
import io.mycelium.actors.capability.Labels;
import io.mycelium.api.TaskId;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options that say when, where and how often a task runs.
 *
 * @param retries how often a failed operation is repeated
 * @param priority higher ones leave a queue first
 * @param at the earliest start; null for now
 * @param after the predecessors, which must succeed first; sorted, each once
 * @param milliCpus the thousandths of processors that an attempt reserves on its node
 * @param where the {@link Labels} that the node must have
 */
public record Scheduling(
    int retries,
    int priority,
    @Nullable Instant at,
    List<TaskId> after,
    int milliCpus,
    List<String> where) {
  /** The most retries. */
  public static final int MAX_RETRIES = 100;

  /** The highest priority; its negative is the lowest. */
  public static final int MAX_PRIORITY = 100;

  /** The most predecessors. */
  public static final int MAX_AFTER = 100;

  /** The names of these options in a submission. */
  public static final List<String> OPTIONS =
      List.of("retries", "priority", "at", "after", "cpus", "where");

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
  }

  /** Reads the {@link #OPTIONS} of a submission, ignores all others, and refuses wrong values. */
  public static Scheduling parse(Map<String, String> options) {
    if (Collections.disjoint(options.keySet(), OPTIONS)) {
      return NONE;
    }
    String at = options.get("at");
    return new Scheduling(
        integer(options, "retries", 0, MAX_RETRIES),
        integer(options, "priority", -MAX_PRIORITY, MAX_PRIORITY),
        at == null ? null : time(at),
        items(options, "after").map(TaskId::new).toList(),
        Cpus.parse("option cpus", options.getOrDefault("cpus", "0")),
        items(options, "where").toList());
  }

  /** Whether the task waits for a time or for other tasks. */
  public boolean defersStart() {
    return at != null || !after.isEmpty();
  }

  /** The same options for a task that waits neither for a time nor for other tasks. */
  public Scheduling immediate() {
    return new Scheduling(retries, priority, null, List.of(), milliCpus, where);
  }

  /** The options that are set, as {@link #parse} reads them. Stored body digests depend on it. */
  public Map<String, String> options() {
    Map<String, String> set = new TreeMap<>();
    set.put("retries", retries == 0 ? "" : Integer.toString(retries));
    set.put("priority", priority == 0 ? "" : Integer.toString(priority));
    set.put("at", at == null ? "" : at.toString());
    set.put("after", after.stream().map(TaskId::value).collect(Collectors.joining(",")));
    set.put("cpus", milliCpus == 0 ? "" : Cpus.text(milliCpus));
    set.put("where", String.join(",", where));
    set.values().removeIf(String::isEmpty);
    return set;
  }

  private static Stream<String> items(Map<String, String> options, String name) {
    String text = options.getOrDefault(name, "");
    return text.isEmpty() ? Stream.empty() : Stream.of(text.split(",", -1)).map(String::strip);
  }

  private static int integer(Map<String, String> options, String name, int min, int max) {
    String text = options.getOrDefault(name, "0");
    int value = text.matches("[+-]?\\d{1,9}") ? Integer.parseInt(text) : Integer.MAX_VALUE;
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "option %s is '%s'; give a whole number from %d to %d".formatted(name, text, min, max));
    }
    return value;
  }

  /** Only an absolute time means the same on every node, and when a request is repeated. */
  private static Instant time(String text) {
    String refusal =
        "option at is '%s'; give a time with its offset, like 2027-01-01T03:00:00Z".formatted(text);
    if (!text.matches("\\d{4}-.*")) {
      throw new IllegalArgumentException(refusal);
    }
    try {
      return OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(refusal, e);
    }
  }
}
