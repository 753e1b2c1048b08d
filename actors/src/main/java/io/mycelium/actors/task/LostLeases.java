package io.mycelium.actors.task;

import io.mycelium.api.ComponentId;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The lost leases of an attempt that have no replacement yet. */
final class LostLeases {
  private final Map<Lease, Loss> losses = new LinkedHashMap<>();

  private record Loss(String why, long atNanos) {}

  /** Records a lost lease; false if the loss is already known. */
  boolean add(Lease lease, String why, long nowNanos) {
    return losses.putIfAbsent(lease, new Loss(why, nowNanos)) == null;
  }

  /** The component can't be leased now. */
  void refused(ComponentId component, String why) {
    losses.replaceAll(
        (lease, loss) ->
            lease.component().equals(component) ? new Loss(why, loss.atNanos()) : loss);
  }

  /** The component is leased again. */
  void replaced(ComponentId component) {
    losses.keySet().removeIf(lease -> lease.component().equals(component));
  }

  /** Forgets all losses except those of these leases. */
  void retain(Collection<Lease> leases) {
    losses.keySet().retainAll(leases);
  }

  boolean isEmpty() {
    return losses.isEmpty();
  }

  /** The lost leases and their causes, once one has been missing for this long. */
  Optional<String> overdue(Duration limit, long nowNanos) {
    return losses.values().stream().anyMatch(loss -> nowNanos - loss.atNanos() >= limit.toNanos())
        ? Optional.of("not leased again within %s: %s".formatted(limit, this))
        : Optional.empty();
  }

  @Override
  public String toString() {
    return losses.entrySet().stream()
        .map(each -> "%s (%s)".formatted(each.getKey().component(), each.getValue().why()))
        .collect(Collectors.joining(", "));
  }
}
