package io.mycelium.node.gateway;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.ComponentDescription;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.node.link.Frame;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Slot;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks with a worker's instances which components it has loaded or is loading. A worker gets the
 * secrets, the store and the other facilities of those only. Thread-safe; calls block.
 */
public final class PlacedComponents {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);

  /** How long a slot counts without asking its instance again. */
  private static final Duration KEPT_FOR = Duration.ofSeconds(5);

  /** An instance's shard can take this many answer limits to move. */
  private static final int MAX_TRIES = 10;

  private final Entities entities;
  private final LongSupplier nanos;
  private final Map<InstanceId, Seen> seen = new ConcurrentHashMap<>();

  private record Seen(Set<Version> versions, long nanos) {}

  /** Asks these entities; {@code nanos} is a monotonic clock. */
  public PlacedComponents(Entities entities, LongSupplier nanos) {
    this.entities = entities;
    this.nanos = nanos;
  }

  /**
   * Returns if the worker has a slot of the component, in that version if one is given.
   *
   * @throws IllegalStateException if it has none
   */
  void require(NodeId worker, ComponentId component, @Nullable Version version) {
    InstanceId id = new InstanceId(worker, component);
    Predicate<Seen> fits =
        slots -> version == null ? !slots.versions().isEmpty() : slots.versions().contains(version);
    Seen known = seen.get(id);
    if (known != null && isRecent(known) && fits.test(known)) {
      return;
    }
    Seen now = ask(id);
    if (!fits.test(now)) {
      throw new IllegalStateException(
          "%s%s is not placed on worker %s"
              .formatted(component, version == null ? "" : " " + version, worker.shortForm()));
    }
    seen.put(id, now);
  }

  /** Forgets the answers that no longer count. */
  public void sweep() {
    seen.values().removeIf(each -> !isRecent(each));
  }

  private boolean isRecent(Seen slots) {
    return nanos.getAsLong() - slots.nanos() < KEPT_FOR.toNanos();
  }

  private Seen ask(InstanceId id) {
    for (int tries = 1; ; tries++) {
      try {
        ComponentDescription instance =
            entities
                .<ComponentCommand, ComponentDescription>ask(
                    ComponentActor.KEY, id.toString(), ComponentCommand.Describe::new, ANSWER_LIMIT)
                .toCompletableFuture()
                .join();
        return new Seen(
            instance.state().liveSlots().stream().map(Slot::version).collect(Collectors.toSet()),
            nanos.getAsLong());
      } catch (CompletionException e) {
        if (tries == MAX_TRIES) {
          throw Frame.Failure.UNANSWERED.exception("instance %s does not answer".formatted(id));
        }
      }
    }
  }
}
