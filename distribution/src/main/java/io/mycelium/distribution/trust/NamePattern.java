package io.mycelium.distribution.trust;

import io.mycelium.api.ComponentId;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A pattern of the component names that a key may sign.
 *
 * @param value {@code *} for every name, {@code acme.*} for every name below {@code acme}, or one
 *     name
 */
public record NamePattern(String value) implements Comparable<NamePattern> {
  /** Every name. */
  public static final NamePattern ALL = new NamePattern("*");

  private static final String BELOW = ".*";

  /** Refuses anything else. */
  public NamePattern {
    if (!value.equals("*")) {
      String name =
          value.endsWith(BELOW) ? value.substring(0, value.length() - BELOW.length()) : value;
      try {
        new ComponentId(name);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "name pattern '%s' is none of '*', 'acme.*' and a component name".formatted(value), e);
      }
    }
  }

  /**
   * All patterns that match a component, so that a few lookups find the keys that may sign for it.
   */
  public static Stream<NamePattern> matching(ComponentId component) {
    return new NamePattern(component.value()).covering();
  }

  /**
   * All patterns that match every name that this one matches, including this one, perhaps twice.
   */
  public Stream<NamePattern> covering() {
    Stream<NamePattern> above =
        IntStream.range(0, value.length())
            .filter(i -> value.charAt(i) == '.')
            .mapToObj(dot -> new NamePattern(value.substring(0, dot) + BELOW));
    return Stream.concat(Stream.of(ALL, this), above);
  }

  /** Whether the pattern matches more than one name. */
  public boolean isOfMany() {
    return equals(ALL) || value.endsWith(BELOW);
  }

  /** Whether the pattern matches this component's name. */
  public boolean matches(ComponentId component) {
    if (value.equals("*")) {
      return true;
    }
    return value.endsWith(BELOW)
        ? component.value().startsWith(value.substring(0, value.length() - 1))
        : component.value().equals(value);
  }

  @Override
  public int compareTo(NamePattern other) {
    return value.compareTo(other.value);
  }

  @Override
  public String toString() {
    return value;
  }
}
