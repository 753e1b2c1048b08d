package io.mycelium.runtime;

import io.mycelium.api.Configuration;
import io.mycelium.api.Registration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The settings of one component in memory, all of which can be replaced while it runs. */
public final class HeldConfiguration implements Configuration {
  private record Present(long revision, Map<String, String> values) {}

  private final List<Consumer<Configuration>> listeners = new CopyOnWriteArrayList<>();
  private final UnaryOperator<Map<String, String>> withLive;
  private volatile Present present;

  /** Creates the configuration; the values must pass {@link #checked}. */
  public HeldConfiguration(Map<String, String> values) {
    this(values, _ -> values);
  }

  /** The same for a node with live settings; see {@link #valuesWith}. */
  public HeldConfiguration(
      Map<String, String> values, UnaryOperator<Map<String, String>> withLive) {
    this.present = new Present(1, checked(values));
    this.withLive = withLive;
  }

  /** The settings that the component would have on this node, were these the live ones. */
  public Map<String, String> valuesWith(Map<String, String> live) {
    return withLive.apply(live);
  }

  /**
   * An ordered copy of settings that are within the limits of {@link Configuration}.
   *
   * @throws IllegalArgumentException when they are not; its message has no value, which may be a
   *     secret
   */
  public static Map<String, String> checked(Map<String, String> values) {
    if (values.size() > MAX_KEYS) {
      throw new IllegalArgumentException(
          "%d settings, limit %d: put several into one value".formatted(values.size(), MAX_KEYS));
    }
    values.forEach(
        (key, value) -> {
          if (key.isEmpty() || key.length() > MAX_KEY_LENGTH) {
            throw new IllegalArgumentException(
                "the key of setting '%s' has %d characters, allowed are 1 to %d"
                    .formatted(key, key.length(), MAX_KEY_LENGTH));
          }
          if (value.length() > MAX_VALUE_LENGTH) {
            throw new IllegalArgumentException(
                "the value of setting '%s' has %d characters, limit %d: put it into a file and set its path"
                    .formatted(key, value.length(), MAX_VALUE_LENGTH));
          }
        });
    return Collections.unmodifiableMap(new TreeMap<>(values));
  }

  /** All settings as they are now, by key. */
  public static Map<String, String> valuesOf(Configuration configuration) {
    Map<String, String> values = new TreeMap<>();
    for (String key : configuration.keys()) {
      configuration.text(key).ifPresent(value -> values.put(key, value));
    }
    return values;
  }

  /** Replaces the settings, and notifies the listeners if any value has changed. */
  public void replace(Map<String, String> values) {
    replaceWith(() -> values);
  }

  /** Replaces the settings with values read under the lock, so the last caller has the newest. */
  public void replaceWith(Supplier<Map<String, String>> values) {
    synchronized (this) {
      Map<String, String> next = checked(values.get());
      if (next.equals(present.values())) {
        return;
      }
      present = new Present(present.revision() + 1, next);
    }
    listeners.forEach(listener -> listener.accept(this));
  }

  /** The number of listeners. */
  public int listeners() {
    return listeners.size();
  }

  @Override
  public long revision() {
    return present.revision();
  }

  @Override
  public Set<String> keys() {
    return present.values().keySet();
  }

  @Override
  public Optional<String> text(String key) {
    return Optional.ofNullable(present.values().get(key));
  }

  @Override
  public Registration onChange(Consumer<Configuration> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }
}
