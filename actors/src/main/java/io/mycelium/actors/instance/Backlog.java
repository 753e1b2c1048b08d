package io.mycelium.actors.instance;

import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The periodic commands that wait while an instance writes or recovers. A repetition of one that
 * still waits is dropped, so their number is bounded by the tasks, however slow the journal is.
 */
final class Backlog extends BehaviorInterceptor<ComponentCommand, ComponentCommand> {
  /** After this time a repetition passes, because a full stash may have dropped the original. */
  static final Duration MAX_WAIT = Duration.ofMinutes(1);

  private final LongSupplier nanos;
  private final Map<ComponentCommand, Long> sinceNanos = new HashMap<>();

  Backlog(LongSupplier nanos) {
    super(ComponentCommand.class);
    this.nanos = nanos;
  }

  @Override
  public Behavior<ComponentCommand> aroundReceive(
      TypedActorContext<ComponentCommand> context,
      ComponentCommand command,
      ReceiveTarget<ComponentCommand> target) {
    return admits(command) ? target.apply(context, command) : Behaviors.same();
  }

  /** Whether the command is passed on to the entity. */
  boolean admits(ComponentCommand command) {
    if (!isPeriodic(command)) {
      return true;
    }
    long now = nanos.getAsLong();
    Long since = sinceNanos.get(command);
    if (since != null && now - since < MAX_WAIT.toNanos()) {
      return false;
    }
    sinceNanos.put(command, now);
    return true;
  }

  private static boolean isPeriodic(ComponentCommand command) {
    return command instanceof ComponentCommand.Acquire
        || command instanceof ComponentCommand.Renew
        || command instanceof ComponentCommand.Sweep;
  }

  /** The entity handles the command now. */
  void taken(ComponentCommand command) {
    if (isPeriodic(command)) {
      sinceNanos.remove(command);
    }
    if (command instanceof ComponentCommand.Sweep) {
      // These were dropped, or a repetition would have replaced them.
      long now = nanos.getAsLong();
      sinceNanos.values().removeIf(since -> now - since >= 2 * MAX_WAIT.toNanos());
    }
  }

  /** A restart of the entity may have lost any of the commands. */
  void clear() {
    sinceNanos.clear();
  }

  /** Whether a renewal of the lease has arrived and still waits. */
  boolean renews(Lease lease) {
    return sinceNanos.keySet().stream()
        .anyMatch(
            each -> each instanceof ComponentCommand.Renew renew && renew.lease().equals(lease));
  }
}
