package io.mycelium.actors.agent.runner;

import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** The running attempts of a node that continue when it is cut off, and for how long. */
public final class ContinuingAttempts implements Extension {
  private static final ExtensionId<ContinuingAttempts> ID =
      new ExtensionId<>() {
        @Override
        public ContinuingAttempts createExtension(ActorSystem<?> system) {
          return new ContinuingAttempts();
        }
      };

  private final Map<Lease, Duration> attempts = new ConcurrentHashMap<>();

  private ContinuingAttempts() {}

  /** The attempts of the node that runs this actor system. */
  public static ContinuingAttempts of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Each attempt by the lease on the slot that runs it. */
  public Map<Lease, Duration> current() {
    return Map.copyOf(attempts);
  }

  void add(Lease lease, Duration time) {
    if (time.isPositive()) {
      attempts.put(lease, time);
    }
  }

  void remove(Lease lease) {
    attempts.remove(lease);
  }
}
