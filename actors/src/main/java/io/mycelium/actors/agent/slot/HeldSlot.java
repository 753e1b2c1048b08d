package io.mycelium.actors.agent.slot;

import io.mycelium.actors.agent.runner.TaskRunner;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.fetch.Wanted;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The mutable state of one slot of a node, from the command to load it to its verified unload. */
public final class HeldSlot {
  /** The release in the slot. */
  public final Wanted wanted;

  /** When the load was ordered, on the monotonic clock. */
  public final long orderedNanos;

  /** The sender of the latest command, which receives the reports. */
  public ActorRef<AgentReport> replyTo;

  /** The loaded component; null before the load has ended. */
  public Slots.@Nullable Loaded loaded;

  /** The number of leases, as last reported by the instance. */
  public int leases;

  /** Since when the load waits for memory, on the monotonic clock; null if it does not wait. */
  public @Nullable Long waitingSinceNanos;

  /** When the load began, with the bundle on disk, on the monotonic clock. */
  public long loadNanos;

  /** The time from the command to the end of the load. */
  public long durationMs;

  /** The slot's runner, a child of the manager. */
  public @Nullable ActorRef<TaskRunner.Message> runnerActor;

  /** The recipient of the runner's commands; null until the runner has started. */
  public @Nullable ActorRef<RunnerCommand> runner;

  /** The command to unload the slot, even if it can't be carried out yet. */
  public AgentCommand.@Nullable Unload unload;

  /** Whether the slot is being unloaded. */
  public boolean unloading;

  /** The slot's memory when its unload began. */
  public long heldBytes;

  public HeldSlot(Wanted wanted, ActorRef<AgentReport> replyTo, long orderedNanos) {
    this.wanted = wanted;
    this.replyTo = replyTo;
    this.orderedNanos = orderedNanos;
  }

  /** Reports the slot as loaded, if it is. */
  public void reportLoaded() {
    if (runner != null && loaded != null && !unloading) {
      IsolationPolicy.Choice isolation = loaded.isolation();
      if (isolation.isolation() != Isolation.LAYER) {
        replyTo.tell(
            new AgentReport.Isolated(wanted.generation(), isolation.isolation(), isolation.why()));
      }
      reportMayDefer(replyTo);
      replyTo.tell(
          new AgentReport.Loaded(wanted.generation(), runner, durationMs, loaded.memoryBytes()));
    }
  }

  /** Reports that the component wants to be asked before it is replaced, if it does. */
  void reportMayDefer(ActorRef<AgentReport> to) {
    if (loaded != null && loaded.mayDefer()) {
      to.tell(new AgentReport.MayDefer(wanted.generation()));
    }
  }

  /** Reports the slot as unloaded or leaked. */
  public void reportGone(Slots.Proof proof) {
    replyTo.tell(
        switch (proof) {
          case Slots.Proof.Unloaded(long unloadMs, long freedBytes, int collections) ->
              new AgentReport.Unloaded(wanted.generation(), unloadMs, freedBytes, collections);
          case Slots.Proof.Leaked(String path) -> new AgentReport.Leaked(wanted.generation(), path);
        });
  }
}
