package io.mycelium.node.worker;

import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.api.ComponentId;
import io.mycelium.node.link.CallbackRef;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.node.link.Recipient;
import io.mycelium.node.offline.StandingOrders;
import io.mycelium.runtime.memory.SlotKey;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Passes the orders of instances and tasks to the agent and its runners, and their reports back.
 */
public final class LinkOrders {
  private final LinkCalls calls;
  private final Consumer<AgentCommand> agent;
  private final StandingOrders standing;
  private final BooleanSupplier stopping;
  private final ActorRef<RunnerReport> tasks;
  private final Map<SlotKey, ActorRef<RunnerCommand>> runners = new ConcurrentHashMap<>();

  /** Orders go to {@code agent}; {@code stopping} is whether the worker shuts down. */
  public LinkOrders(
      LinkCalls calls,
      Consumer<AgentCommand> agent,
      StandingOrders standing,
      BooleanSupplier stopping) {
    this.standing = standing;
    this.stopping = stopping;
    this.calls = calls;
    this.agent = agent;
    this.tasks =
        new CallbackRef<>(
            report -> {
              standing.reported(report);
              calls.tell(Recipient.TASK, "", report);
            });
  }

  /** Takes an order for the agent. */
  public void order(Frame.Order order) {
    ActorRef<AgentReport> instance = new CallbackRef<>(report -> report(order.component(), report));
    AgentCommand command = LinkCodec.read(order.command(), AgentCommand.class, instance);
    if (standing.admit(command)) {
      agent.accept(command);
    }
  }

  /** Takes a command for a runner. One that has stopped is silent, as on a member. */
  public void run(Frame.Run run) {
    ActorRef<RunnerCommand> runner = runners.get(new SlotKey(run.component(), run.generation()));
    RunnerCommand command = LinkCodec.read(run.command(), RunnerCommand.class, tasks);
    if (runner != null && standing.admit(command, stopping.getAsBoolean())) {
      runner.tell(command);
    }
  }

  private void forget(SlotKey slot) {
    runners.remove(slot);
    standing.gone(slot);
  }

  private void report(ComponentId component, AgentReport report) {
    switch (report) {
      case AgentReport.Loaded loaded -> {
        SlotKey slot = new SlotKey(component, loaded.generation());
        runners.put(slot, loaded.runner());
        standing.loaded(slot);
      }
      case AgentReport.LoadFailed gone -> forget(new SlotKey(component, gone.generation()));
      case AgentReport.Quarantined gone -> forget(new SlotKey(component, gone.generation()));
      case AgentReport.InventoryIs inventory ->
          inventory
              .loaded()
              .forEach(
                  slot -> runners.put(new SlotKey(component, slot.generation()), slot.runner()));
      case AgentReport.Unloaded gone -> forget(new SlotKey(component, gone.generation()));
      case AgentReport.Leaked gone -> forget(new SlotKey(component, gone.generation()));
      case AgentReport.Died gone -> forget(new SlotKey(component, gone.generation()));
      default -> {}
    }
    calls.tell(Recipient.INSTANCE, component.value(), report);
  }
}
