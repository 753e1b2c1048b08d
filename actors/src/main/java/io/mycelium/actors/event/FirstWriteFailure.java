package io.mycelium.actors.event;

import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.JournalProtocol;

/**
 * Passes on only the first of the failures that the journal reports for each event of a failed
 * write. Pekko would stash the others during the recovery, and stops unstashing at each of them, so
 * the commands behind a write of many events would wait for as many further commands.
 */
public final class FirstWriteFailure extends BehaviorInterceptor<Object, Object> {
  /** The recovery of the entity whose write failed last; Pekko numbers them from 1. */
  private int failed;

  private FirstWriteFailure() {
    super(Object.class);
  }

  /** The same entity, which takes up its commands at once after a failed write. */
  public static <C> Behavior<C> around(Behavior<C> entity) {
    return Behaviors.intercept(FirstWriteFailure::new, entity.<Object>unsafeCast()).narrow();
  }

  @Override
  public Behavior<Object> aroundReceive(
      TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
    if (message instanceof JournalProtocol.WriteMessageFailure failure) {
      if (failure.actorInstanceId() == failed) {
        return Behaviors.same();
      }
      failed = failure.actorInstanceId();
    }
    return target.apply(context, message);
  }
}
