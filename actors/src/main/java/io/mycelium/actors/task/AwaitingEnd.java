package io.mycelium.actors.task;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/** The callers that wait for the end of one task. */
final class AwaitingEnd {
  private final SequencedSet<ActorRef<TaskReply>> callers = new LinkedHashSet<>();

  /**
   * Adds a caller, once. Beyond the limit the oldest ask is answered early: an ask that has timed
   * out stays here unnoticed, and must not displace an actor such as a resident, which asks once.
   */
  void add(ActorRef<TaskReply> caller, Supplier<TaskReply> description) {
    callers.add(caller);
    if (callers.size() > TaskActor.MAX_AWAITING) {
      ActorRef<TaskReply> early =
          callers.stream().filter(AwaitingEnd::isAsk).findFirst().orElseGet(callers::getFirst);
      callers.remove(early);
      early.tell(description.get());
    }
  }

  /** Pekko registers the reply address of an ask below {@code /temp}, on every node. */
  private static boolean isAsk(ActorRef<?> caller) {
    return caller.path().toStringWithoutAddress().startsWith("/temp/");
  }

  /** Tells the callers that are actors of a change; they go on waiting. */
  void inform(Supplier<TaskReply> description) {
    callers.stream()
        .filter(caller -> !isAsk(caller))
        .forEach(caller -> caller.tell(description.get()));
  }

  /** Answers all callers. */
  void answer(Supplier<TaskReply> description) {
    callers.forEach(caller -> caller.tell(description.get()));
    callers.clear();
  }
}
