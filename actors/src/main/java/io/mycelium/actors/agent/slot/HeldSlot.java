package io.mycelium.actors.agent.slot;

import io.mycelium.actors.agent.fetch.Wanted;
import io.mycelium.actors.agent.runner.TaskRunner;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.distribution.bundle.Isolation;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** One slot of a node, from the order to have it to the proof that it is gone. */
public final class HeldSlot {
  /** What it holds. */
  public final Wanted wanted;

  /** When it was ordered, on the monotonic clock. */
  public final long orderedNanos;

  /** Who ordered last, and hears of it. */
  public ActorRef<AgentReport> replyTo;

  /** What is in memory; null before it is. */
  public Slots.@Nullable Loaded loaded;

  /** How many leases of it there are, as its instance has said last. */
  public int leases;

  /** Whether it is on disk and waits for memory, and since when on the monotonic clock. */
  public @Nullable Long waitingSinceNanos;

  /** When its load began, on the monotonic clock; its bundle was on disk then. */
  public long loadNanos;

  /** From the order until it was in memory. */
  public long durationMs;

  /** Its runner as a child of the manager. */
  public @Nullable ActorRef<TaskRunner.Message> runnerActor;

  /** Where its runner takes orders; null before it works. */
  public @Nullable ActorRef<RunnerCommand> runner;

  /** The order to unload it, be it that this is not possible yet. */
  public AgentCommand.@Nullable Unload unload;

  /** Whether it is on its way out of memory. */
  public boolean unloading;

  /** What it held when it was told to leave. */
  public long heldBytes;

  public HeldSlot(Wanted wanted, ActorRef<AgentReport> replyTo, long orderedNanos) {
    this.wanted = wanted;
    this.replyTo = replyTo;
    this.orderedNanos = orderedNanos;
  }

  /** Says that it works, if it does. */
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

  /** Says that it wants to be asked before it is replaced, if it does. */
  void reportMayDefer(ActorRef<AgentReport> to) {
    if (loaded != null && loaded.mayDefer()) {
      to.tell(new AgentReport.MayDefer(wanted.generation()));
    }
  }

  /** Says what became of it. */
  public void reportGone(Slots.Proof proof) {
    replyTo.tell(
        switch (proof) {
          case Slots.Proof.Unloaded(long unloadMs, long freedBytes, int collections) ->
              new AgentReport.Unloaded(wanted.generation(), unloadMs, freedBytes, collections);
          case Slots.Proof.Leaked(String path) -> new AgentReport.Leaked(wanted.generation(), path);
        });
  }
}
