package io.mycelium.distribution.extension;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * How a node checks the attempts of an operation that runs until it is cancelled.
 *
 * @param target the path, the command or the operation; empty for TCP
 * @param interval the time between two checks of a healthy attempt
 * @param timeout the limit of one check
 * @param startTimeout how long an attempt may take to pass its first check
 */
public record HealthCheck(
    Kind kind, List<String> target, Duration interval, Duration timeout, Duration startTimeout) {
  private static final Duration MIN_TIME = Duration.ofMillis(100);
  private static final Duration MAX_TIME = Duration.ofHours(1);
  private static final Pattern PATH = Pattern.compile("/[!-~]{0,999}");

  /** The kind of probe that must succeed. */
  public enum Kind {
    /** A GET request to the attempt's port, with a status of 200 to 399. */
    HTTP,
    /** A connection to the attempt's port. */
    TCP,
    /** A command of a program. */
    COMMAND,
    /** Another operation of the component. */
    OPERATION
  }

  /** Refuses a target that does not suit the kind, and times beyond the limits. */
  public HealthCheck {
    target = List.copyOf(target);
    Extension.require(
        kind == Kind.COMMAND ? !target.isEmpty() : target.size() == (kind == Kind.TCP ? 0 : 1),
        "a health check of the kind %s can't have %d words".formatted(kind, target.size()));
    if (kind == Kind.HTTP && !PATH.matcher(target.getFirst()).matches()) {
      throw new IllegalArgumentException(
          "'%.80s' is not a path like /health, of up to 1000 ASCII characters without spaces"
              .formatted(target.getFirst()));
    }
    checkTime("interval", interval);
    checkTime("timeout", timeout);
    checkTime("start-timeout", startTimeout);
  }

  /** A check with the default times. */
  public static HealthCheck of(Kind kind, List<String> target) {
    return new HealthCheck(
        kind, target, Duration.ofSeconds(5), Duration.ofSeconds(5), Duration.ofMinutes(1));
  }

  /** The same with the times that a reader returns for a field's name and its present value. */
  public HealthCheck withTimes(BiFunction<String, Duration, Duration> field) {
    return new HealthCheck(
        kind,
        target,
        field.apply("interval", interval),
        field.apply("timeout", timeout),
        field.apply("start-timeout", startTimeout));
  }

  /** Reads the field {@code health} of an extension, by operation. */
  static Map<String, HealthCheck> readAll(JsonFields extension) {
    List<Map.Entry<String, HealthCheck>> checks =
        extension.objectsIfAny("health", in -> Map.entry(in.text("for"), read(in)));
    Extension.requireDistinct("health check for", checks, Map.Entry::getKey);
    return checks.stream()
        .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  private static HealthCheck read(JsonFields in) {
    List<HealthCheck> given = new ArrayList<>();
    if (in.has("http")) {
      given.add(of(Kind.HTTP, List.of(in.text("http"))));
    }
    if (in.flag("tcp")) {
      given.add(of(Kind.TCP, List.of()));
    }
    if (in.has("run")) {
      given.add(of(Kind.OPERATION, List.of(in.text("run"))));
    }
    Extension.require(
        given.size() == 1, "give one of \"http\": PATH, \"tcp\": true and \"run\": OPERATION");
    return given
        .getFirst()
        .withTimes((name, usual) -> in.has(name) ? Duration.ofSeconds(in.number(name)) : usual);
  }

  private static void checkTime(String name, Duration time) {
    Extension.require(
        time.compareTo(MIN_TIME) >= 0 && time.compareTo(MAX_TIME) <= 0,
        "the %s of a health check is %s; give 100 ms to 1 h".formatted(name, time));
  }
}
