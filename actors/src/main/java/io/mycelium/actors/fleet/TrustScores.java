package io.mycelium.actors.fleet;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.keyvalue.KeyValueReply;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.json.Json;
import io.mycelium.distribution.release.Release;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The trust scores that {@code advanced-consensus} writes to its key-value store. They are read in
 * the background and only break ties, so a promotion never waits for them.
 */
final class TrustScores {
  private static final ComponentId COMPONENT = new ComponentId("advanced-consensus");
  private static final String KEY = "trust/scores";
  private static final Duration READ_EVERY = Duration.ofSeconds(2);

  private final Entities entities;
  private final LongSupplier nanos;
  private final Predicate<ComponentId> isReleased;
  private long readAtNanos;
  private volatile Map<NodeId, Long> scores = Map.of();

  TrustScores(FleetPorts ports) {
    this(
        ports.entities(),
        ports.nanos(),
        id -> ports.roles().used().get().releases(id).stream().anyMatch(Release::isUsable));
  }

  TrustScores(Entities entities, LongSupplier nanos, Predicate<ComponentId> isReleased) {
    this.entities = entities;
    this.nanos = nanos;
    this.isReleased = isReleased;
    this.readAtNanos = nanos.getAsLong();
  }

  /** The score in percent of each node below 100, as last read; none without the component. */
  Map<NodeId, Long> current() {
    if (!isReleased.test(COMPONENT)) {
      return Map.of();
    }
    long now = nanos.getAsLong();
    if (now - readAtNanos >= 0) {
      readAtNanos = now + READ_EVERY.toNanos();
      var _ =
          entities
              .<KeyValueCommand, KeyValueReply>ask(
                  KeyValueActor.KEY,
                  COMPONENT.value(),
                  replyTo -> new KeyValueCommand.Get(KEY, replyTo),
                  READ_EVERY)
              .thenAccept(this::answered);
    }
    return scores;
  }

  private void answered(KeyValueReply reply) {
    if (reply instanceof KeyValueReply.Found(var entry)) {
      scores = entry.isEmpty() ? Map.of() : parse(entry.getFirst().value());
    }
  }

  /** Anything but a JSON object of node ids and whole numbers counts as no scores. */
  static Map<NodeId, Long> parse(byte[] json) {
    Map<NodeId, Long> parsed = new HashMap<>();
    try {
      for (var score : Json.object(json).entrySet()) {
        if (!(score.getValue() instanceof Long percent)) {
          return Map.of();
        }
        parsed.put(new NodeId(score.getKey()), percent);
      }
    } catch (IllegalArgumentException _) {
      return Map.of();
    }
    return Map.copyOf(parsed);
  }
}
