package io.mycelium.actors.task;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/** The callers that wait for the end of one task. */
final class AwaitingEnd {
  private final Deque<ActorRef<TaskReply>> callers = new ArrayDeque<>();

  /** Adds a caller; beyond the limit the first is answered at once. */
  void add(ActorRef<TaskReply> caller, Supplier<TaskReply> description) {
    callers.addLast(caller);
    if (callers.size() > TaskActor.MAX_AWAITING) {
      callers.removeFirst().tell(description.get());
    }
  }

  /** Answers all callers. */
  void answer(Supplier<TaskReply> description) {
    callers.forEach(caller -> caller.tell(description.get()));
    callers.clear();
  }
}
