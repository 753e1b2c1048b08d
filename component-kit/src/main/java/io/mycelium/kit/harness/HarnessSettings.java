package io.mycelium.kit.harness;

import io.mycelium.api.Configuration;
import io.mycelium.api.Registration;
import io.mycelium.runtime.HeldConfiguration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The component's settings on the test node, which the test can change at any time. The limits of
 * {@link Configuration} are enforced as on a node.
 */
public final class HarnessSettings implements Configuration {
  private final HeldConfiguration held;

  HarnessSettings(Map<String, String> initial) {
    held = new HeldConfiguration(initial);
  }

  /** Sets a value and notifies the component. */
  public synchronized void set(String key, String value) {
    Map<String, String> values = HeldConfiguration.valuesOf(held);
    values.put(key, value);
    held.replace(values);
  }

  /** Removes a key and notifies the component. */
  public synchronized void remove(String key) {
    Map<String, String> values = HeldConfiguration.valuesOf(held);
    values.remove(key);
    held.replace(values);
  }

  @Override
  public long revision() {
    return held.revision();
  }

  @Override
  public Set<String> keys() {
    return held.keys();
  }

  @Override
  public Optional<String> text(String key) {
    return held.text(key);
  }

  @Override
  public Registration onChange(Consumer<Configuration> listener) {
    return held.onChange(listener);
  }
}
