package io.mycelium.kit.harness;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Secrets;
import io.mycelium.runtime.port.PortNames;
import io.mycelium.runtime.port.SecretPort;
import io.mycelium.runtime.port.SecretVersions;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The component's secrets, for the test to set as an operator would. */
public final class HarnessSecrets {
  private final ComponentId component;
  private final Map<String, byte[]> values = new HashMap<>();
  private final SecretVersions versions = new SecretVersions();
  private long changes;

  HarnessSecrets(ComponentId component) {
    this.component = component;
  }

  /** Sets a secret and notifies the component. */
  public synchronized void set(String name, byte[] value) {
    if (value.length > Secrets.MAX_SECRET_BYTES) {
      throw new IllegalArgumentException(
          "the secret has %d bytes, the limit is %d"
              .formatted(value.length, Secrets.MAX_SECRET_BYTES));
    }
    values.put(PortNames.checked("secret name", name), value.clone());
    versions.changed(component, name, ++changes);
  }

  /** Removes a secret and notifies the component. */
  public synchronized void remove(String name) {
    if (values.remove(name) != null) {
      versions.changed(component, name, ++changes);
    }
  }

  private synchronized Optional<byte[]> read(String name) {
    return Optional.ofNullable(values.get(name)).map(byte[]::clone);
  }

  SecretPort port() {
    return versions.port(component, this::read);
  }
}
