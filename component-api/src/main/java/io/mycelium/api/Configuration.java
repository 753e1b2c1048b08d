package io.mycelium.api;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The operator's settings for this component on this node. They may change while the component
 * runs; each accessor reads the current value. A value of the wrong type never falls back to the
 * default: it causes an {@link IllegalArgumentException} that quotes the key and the value. So read
 * sensitive values only with {@link #text(String)}, which never quotes them.
 */
public interface Configuration {
  /** The most settings of one component. */
  int MAX_KEYS = 64;

  /** The longest key in characters. */
  int MAX_KEY_LENGTH = 128;

  /** The longest value in characters. */
  int MAX_VALUE_LENGTH = 4096;

  /** The revision of the current settings; it only increases. */
  long revision();

  /** The keys that have a value. */
  Set<String> keys();

  /** The value as it was written; empty if the key is not set. */
  Optional<String> text(String key);

  /** The value as text. */
  default String text(String key, String orElse) {
    return text(key).orElse(orElse);
  }

  /** The value as a whole number. */
  default long number(String key, long orElse) {
    return text(key).map(value -> ConfigurationValues.number(key, value)).orElse(orElse);
  }

  /** The value as a decimal number. */
  default double decimal(String key, double orElse) {
    return text(key).map(value -> ConfigurationValues.decimal(key, value)).orElse(orElse);
  }

  /** The value as a boolean: {@code true} or {@code false}. */
  default boolean flag(String key, boolean orElse) {
    return text(key).map(value -> ConfigurationValues.flag(key, value)).orElse(orElse);
  }

  /**
   * The value as a duration: an integer and {@code ms}, {@code s}, {@code m}, {@code min}, {@code
   * h} or {@code d}.
   */
  default Duration duration(String key, Duration orElse) {
    return text(key).map(value -> ConfigurationValues.duration(key, value)).orElse(orElse);
  }

  /**
   * Calls the listener after each change, on a virtual thread of the slot and one call at a time.
   * Changes may be coalesced; the latest is always delivered.
   */
  Registration onChange(Consumer<Configuration> listener);
}
