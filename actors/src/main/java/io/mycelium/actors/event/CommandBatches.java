package io.mycelium.actors.event;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.JournalProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the commands that arrive one after another while an entity writes or recovers, so that
 * they share its next write. Only the first of a batch is passed on to the entity, which takes the
 * others from here. A command that can't join ends the batch, so all keep their order.
 */
final class CommandBatches<C> extends BehaviorInterceptor<Object, Object> {
  /** More batches than a stash holds can only be those whose first command it has dropped. */
  private static final int MAX_BATCHES = 16_384;

  private final Class<C> type;
  private final Predicate<? super C> joinable;
  private final int maxCommands;
  private final IdentityHashMap<C, List<C>> joinedTo = new IdentityHashMap<>();

  /** The first command of the batch that still grows. */
  private @Nullable C open;

  /** The start of the entity whose write failed last; Pekko numbers them from 1. */
  private int failedStart;

  CommandBatches(Class<C> type, Predicate<? super C> joinable, int maxCommands) {
    super(Object.class);
    this.type = type;
    this.joinable = joinable;
    this.maxCommands = maxCommands;
  }

  @Override
  public Behavior<Object> aroundReceive(
      TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
    boolean isHandled =
        type.isInstance(message) ? joins(type.cast(message)) : repeatsFailure(message);
    return isHandled ? Behaviors.same() : target.apply(context, message);
  }

  /** Whether the command has joined a waiting one; if not, it must be passed on to the entity. */
  private boolean joins(C command) {
    if (!joinable.test(command)) {
      open = null;
      return false;
    }
    List<C> batch = joinedTo.get(open);
    if (batch != null && batch.size() + 1 < maxCommands) {
      batch.add(command);
      return true;
    }
    if (joinedTo.size() >= MAX_BATCHES) {
      joinedTo.clear();
    }
    joinedTo.putIfAbsent(command, new ArrayList<>());
    open = command;
    return false;
  }

  /** Takes the commands that have joined this one. */
  List<C> take(C first) {
    return Objects.requireNonNullElse(joinedTo.remove(first), List.of());
  }

  /** Ends the batch that still grows, whose first command a restart may have dropped. */
  void close() {
    open = null;
  }

  /**
   * The journal reports a failure for each event of a write. Pekko would stash all but the first
   * during the recovery, and stop unstashing at each of them until another command arrives.
   */
  private boolean repeatsFailure(Object message) {
    if (!(message instanceof JournalProtocol.WriteMessageFailure failure)) {
      return false;
    }
    boolean repeats = failure.actorInstanceId() == failedStart;
    failedStart = failure.actorInstanceId();
    return repeats;
  }
}
