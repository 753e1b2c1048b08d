package io.mycelium.runtime.context;

import io.mycelium.api.ComponentLog;
import io.mycelium.api.Registration;
import io.mycelium.api.Secrets;
import io.mycelium.runtime.mask.ReadSecrets;
import io.mycelium.runtime.port.SecretPort;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The secrets of one slot. Each listener has a thread that waits for changes. */
record SlotSecrets(SecretPort port, SlotThreads threads, SlotResources resources, ComponentLog log)
    implements Secrets {
  @Override
  public Optional<byte[]> read(String name) {
    Optional<byte[]> value = port.read(name);
    value.ifPresent(ReadSecrets.IN_THIS_JVM::add);
    return value;
  }

  @Override
  public Registration onChange(Consumer<String> listener) {
    Map<String, Long> known = port.versions();
    SlotListener<String> changes = new SlotListener<>(threads, log, name -> name, listener);
    Thread watching = threads.start("secrets", () -> watch(known, changes));
    return resources.track(
        () -> {
          changes.close();
          watching.interrupt();
        });
  }

  private void watch(Map<String, Long> first, Consumer<String> changes) {
    Map<String, Long> known = first;
    try {
      while (!Thread.currentThread().isInterrupted()) {
        Map<String, Long> now = port.awaitChange(known);
        for (Map.Entry<String, Long> each : now.entrySet()) {
          if (!each.getValue().equals(known.get(each.getKey()))) {
            changes.accept(each.getKey());
          }
        }
        known = now;
      }
    } catch (IllegalStateException | UncheckedIOException e) {
      if (resources.isOpen() && !Thread.currentThread().isInterrupted()) {
        throw e;
      }
    }
  }
}
