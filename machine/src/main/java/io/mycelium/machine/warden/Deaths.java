package io.mycelium.machine.warden;

import io.mycelium.machine.identity.WardenKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Signs death notices with the warden's key, and remembers the recent ones for nodes whose line was
 * down at the time.
 */
final class Deaths {
  private static final Duration REMEMBERED = Duration.ofMinutes(1);
  private static final int MAX_REMEMBERED = 64;

  private final String fleet;
  private final WardenKey key;
  private final InstantSource clock;
  private final Consumer<ControlLine.Dead> relay;
  private final Deque<ControlLine.Dead> recent = new ArrayDeque<>();

  Deaths(String fleet, WardenKey key, InstantSource clock) {
    this(fleet, key, clock, _ -> {});
  }

  /** The relay receives each attestation, and must not block. */
  Deaths(String fleet, WardenKey key, InstantSource clock, Consumer<ControlLine.Dead> relay) {
    this.relay = relay;
    this.fleet = fleet;
    this.key = key;
    this.clock = clock;
  }

  /**
   * Signs that a process is gone, which the caller has seen. A process that was never ready gets no
   * notice, since no other node knows its address.
   */
  Optional<ControlLine.Dead> attest(ControlLine.@Nullable Ready ready, long pid) {
    if (ready == null) {
      return Optional.empty();
    }
    String at = clock.instant().toString();
    String statement = ControlLine.Dead.statement(fleet, ready.node(), ready.artery(), pid, at);
    ControlLine.Dead dead =
        new ControlLine.Dead(ready.node(), ready.artery(), pid, at, key.sign(statement));
    recent.addLast(dead);
    if (recent.size() > MAX_REMEMBERED) {
      recent.removeFirst();
    }
    relay.accept(dead);
    return Optional.of(dead);
  }

  /**
   * A live process listens at the address now, so the notice about the dead one must not be
   * repeated.
   */
  void forget(MemberAddress artery) {
    recent.removeIf(dead -> dead.artery().equals(artery));
  }

  /** The recent notices, oldest first. */
  List<ControlLine.Dead> recent() {
    Instant oldest = clock.instant().minus(REMEMBERED);
    recent.removeIf(dead -> Instant.parse(dead.at()).isBefore(oldest));
    return List.copyOf(recent);
  }
}
