package io.mycelium.audit.option;

import io.mycelium.actors.capability.Cpus;
import io.mycelium.actors.job.JobName;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.bundle.MemorySize;
import io.mycelium.fleet.operator.Durations;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.stream.Stream;

/** The parser and the limit of a task option's value, and its forms as text and as a fact. */
public interface OptionType<T> {
  /** Reads a value, or throws an {@link IllegalArgumentException} that names the option. */
  T parse(String option, String text);

  /** The value as {@link #parse} reads it. */
  default String text(T value) {
    return value.toString();
  }

  /** The value in JSON, as a {@link #factType}; a list has items of that type. */
  default Object fact(T value) {
    return text(value);
  }

  /** The type from which the schema of the fact is made. */
  default Class<?> factType() {
    return String.class;
  }

  /** The allowed values, for the manual; empty if {@link #parse} sets no limit. */
  default String limit() {
    return "";
  }

  /** Any text. */
  record Text() implements OptionType<String> {
    @Override
    public String parse(String option, String text) {
      return text;
    }
  }

  /** An option whose flag has no value. */
  record Flag() implements OptionType<Boolean> {
    @Override
    public Boolean parse(String option, String text) {
      if (!text.matches("true|false")) {
        throw new IllegalArgumentException(
            "option %s is '%s'; give true or false".formatted(option, text));
      }
      return Boolean.valueOf(text);
    }
  }

  /** The name of a job. */
  record Job() implements OptionType<String> {
    @Override
    public String parse(String option, String text) {
      return new JobName(text).value();
    }
  }

  /** A whole number in a range. */
  record WholeNumber(int min, int max) implements OptionType<Integer> {
    @Override
    public Integer parse(String option, String text) {
      int value = text.matches("[+-]?\\d{1,9}") ? Integer.parseInt(text) : Integer.MAX_VALUE;
      if (value < min || value > max) {
        throw new IllegalArgumentException(
            "option %s is '%s'; give a whole number from %s".formatted(option, text, limit()));
      }
      return value;
    }

    @Override
    public Object fact(Integer value) {
      return value;
    }

    @Override
    public Class<?> factType() {
      return Integer.class;
    }

    @Override
    public String limit() {
      return min + " to " + max;
    }
  }

  /** A number of bytes. */
  record ByteCount() implements OptionType<Long> {
    @Override
    public Long parse(String option, String text) {
      try {
        return Long.parseLong(text);
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException(
            "option %s='%s' is not an integer".formatted(option, text), e);
      }
    }
  }

  /** The memory of a program, with a unit. */
  record Memory() implements OptionType<Long> {
    @Override
    public Long parse(String option, String text) {
      long bytes;
      try {
        bytes = MemorySize.parse(text);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("option %s: %s".formatted(option, e.getMessage()), e);
      }
      if (bytes < 1 << 20) {
        throw new IllegalArgumentException(
            "option %s is '%s'; give %s, with a unit, such as 512M or 8G"
                .formatted(option, text, limit()));
      }
      return bytes;
    }

    @Override
    public String text(Long bytes) {
      return MemorySize.text(bytes);
    }

    @Override
    public String limit() {
      return "at least 1 MiB";
    }
  }

  /** A number of processors, kept in thousandths. */
  record Processors() implements OptionType<Integer> {
    @Override
    public Integer parse(String option, String text) {
      return Cpus.parse("option " + option, text);
    }

    @Override
    public String text(Integer milliCpus) {
      return Cpus.text(milliCpus);
    }

    @Override
    public Object fact(Integer milliCpus) {
      return (double) milliCpus / Cpus.ONE;
    }

    @Override
    public Class<?> factType() {
      return Double.class;
    }

    @Override
    public String limit() {
      return Cpus.text(Cpus.MAX);
    }
  }

  /** An absolute time: only that means the same on every node, and when a request is repeated. */
  record Time() implements OptionType<Instant> {
    /** The forms that a flag takes; the command line makes them absolute. */
    public static final String FLAG_FORMS =
        "RFC 3339 (2027-01-01T03:00:00Z), a local time (2027-01-01T03:00, or 14:00 for today), or a duration from now (+2h)";

    @Override
    public Instant parse(String option, String text) {
      String refusal =
          "option %s is '%s'; give a time with its offset, like 2027-01-01T03:00:00Z"
              .formatted(option, text);
      if (!text.matches("\\d{4}-.*")) {
        throw new IllegalArgumentException(refusal);
      }
      try {
        return OffsetDateTime.parse(text).toInstant();
      } catch (DateTimeParseException e) {
        throw new IllegalArgumentException(refusal, e);
      }
    }

    @Override
    public Class<?> factType() {
      return Instant.class;
    }
  }

  /** A duration. */
  interface Period extends OptionType<Duration> {
    @Override
    default Duration parse(String option, String text) {
      try {
        return Durations.parse(text);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "option %s='%s' is not a duration like PT30S or 30s".formatted(option, text), e);
      }
    }

    @Override
    default String text(Duration value) {
      return Durations.typed(value);
    }
  }

  /** A duration whose limits are checked where it is stored. */
  record AnyPeriod() implements Period {}

  /** A duration in a range. */
  record PeriodWithin(Duration min, Duration max) implements Period {
    @Override
    public Duration parse(String option, String text) {
      Duration value = text.equals("0") ? Duration.ZERO : Period.super.parse(option, text);
      if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
        throw new IllegalArgumentException(
            "%s is %s; give a time from %s".formatted(option, text, limit()));
      }
      return value;
    }

    @Override
    public String limit() {
      return "%d s to %d %s"
          .formatted(min.toSeconds(), max.toDays(), max.toDays() == 1 ? "day" : "days");
    }
  }

  /** The id of a node. Flags and fleet files also take its name. */
  record OneNode() implements OptionType<NodeId> {
    @Override
    public NodeId parse(String option, String text) {
      return new NodeId(text);
    }
  }

  /** A list, separated by commas. */
  interface Items<I> extends OptionType<List<I>> {
    @Override
    default String text(List<I> items) {
      return String.join(",", fact(items));
    }

    @Override
    default List<String> fact(List<I> items) {
      return items.stream().map(Object::toString).toList();
    }
  }

  /** Ids of nodes, as in {@link OneNode}. */
  record Nodes() implements Items<NodeId> {
    @Override
    public List<NodeId> parse(String option, String text) {
      return new Names().parse(option, text).stream().map(NodeId::new).toList();
    }
  }

  /** Names; empty items are dropped. */
  record Names() implements Items<String> {
    @Override
    public List<String> parse(String option, String text) {
      return items(text).filter(item -> !item.isEmpty()).toList();
    }
  }

  /** Ids of tasks. */
  record Tasks() implements Items<TaskId> {
    @Override
    public List<TaskId> parse(String option, String text) {
      return items(text).map(TaskId::new).toList();
    }
  }

  /** Labels of a node, each as {@code KEY=VALUE}. */
  record NodeLabels() implements Items<String> {
    @Override
    public List<String> parse(String option, String text) {
      return items(text).toList();
    }
  }

  private static Stream<String> items(String text) {
    return text.isEmpty() ? Stream.empty() : Stream.of(text.split(",", -1)).map(String::strip);
  }
}
