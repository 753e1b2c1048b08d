package io.mycelium.actors.agent.slot;

import io.mycelium.actors.agent.fetch.KeyedSerialExecutor;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.api.Component;
import io.mycelium.runtime.memory.SlotKey;
import java.time.Duration;

/** Asks a component how long it wants to defer its replacement. */
public final class DeferQuestion {
  private DeferQuestion() {}

  /**
   * Asks off the actor's thread and reports the answer. A slot that is missing, fails or is
   * unloading defers nothing.
   */
  public static void ask(AgentCommand.AskDefer order, SlotTable slots, KeyedSerialExecutor inTurn) {
    HeldSlot slot = slots.get(new SlotKey(order.component(), order.generation()));
    Slots.Loaded loaded = slot == null || slot.unloading ? null : slot.loaded;
    if (loaded == null) {
      answer(order, 0);
      return;
    }
    var _ =
        inTurn
            .run(() -> millis(loaded.defer(order.next())))
            .whenComplete((millis, failure) -> answer(order, failure == null ? millis : 0));
  }

  private static void answer(AgentCommand.AskDefer order, long millis) {
    order.replyTo().tell(new AgentReport.DeferAnswered(order.generation(), order.next(), millis));
  }

  /** The answer in milliseconds, capped at the longest deferral so that it can't overflow. */
  private static long millis(Duration answer) {
    return answer.compareTo(Component.MAX_DEFER) < 0
        ? answer.toMillis()
        : Component.MAX_DEFER.toMillis();
  }
}
