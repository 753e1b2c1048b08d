package io.mycelium.runtime.port;

import io.mycelium.api.ComponentId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** The versions of all components' secrets as this node has heard them, for slots to wait on. */
public final class SecretVersions {
  /** A slot that has stopped listening leaves a waiting thread behind for at most this long. */
  private static final Duration WAIT = Duration.ofSeconds(30);

  /** How many removals are remembered, so that waiting slots hear of them. */
  static final int MAX_REMOVALS = 1_024;

  private record Removal(ComponentId component, String name, long version) {}

  private final Map<ComponentId, Map<String, Long>> versions = new HashMap<>();
  private final Queue<Removal> removals = new ArrayDeque<>();

  /** Records a version; an older one is ignored. */
  public synchronized void changed(ComponentId component, String name, long version) {
    versions.computeIfAbsent(component, _ -> new HashMap<>()).merge(name, version, Math::max);
    notifyAll();
  }

  /** Records the version under which a secret was removed, and forgets the oldest such one. */
  public synchronized void removed(ComponentId component, String name, long version) {
    changed(component, name, version);
    removals.add(new Removal(component, name, version));
    if (removals.size() > MAX_REMOVALS) {
      Removal oldest = removals.remove();
      Objects.requireNonNull(versions.get(oldest.component()))
          .remove(oldest.name(), oldest.version());
    }
  }

  /** The port of a component whose values {@code values} reads by name. */
  public SecretPort port(ComponentId component, Function<String, Optional<byte[]>> values) {
    return port(component, values, () -> of(component).keySet());
  }

  /** The port for a store that lists a secret before this node has heard of it. */
  public SecretPort port(
      ComponentId component,
      Function<String, Optional<byte[]>> values,
      Supplier<Set<String>> names) {
    return new SecretPort() {
      @Override
      public Set<String> names() {
        return names.get();
      }

      @Override
      public Optional<byte[]> read(String name) {
        return values.apply(PortNames.checked("secret name", name));
      }

      @Override
      public Map<String, Long> versions() {
        return of(component);
      }

      @Override
      public Map<String, Long> awaitChange(Map<String, Long> known) {
        return await(component, known);
      }
    };
  }

  private synchronized Map<String, Long> of(ComponentId component) {
    return Map.copyOf(versions.getOrDefault(component, Map.of()));
  }

  @SuppressWarnings("WaitNotInLoop") // The caller repeats an unchanged answer.
  private synchronized Map<String, Long> await(ComponentId component, Map<String, Long> known) {
    try {
      if (of(component).equals(known)) {
        wait(WAIT.toMillis());
      }
      return of(component);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the wait for secrets was interrupted", e);
    }
  }
}
