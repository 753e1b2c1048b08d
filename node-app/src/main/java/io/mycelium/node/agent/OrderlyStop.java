package io.mycelium.node.agent;

import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.agent.slot.StartedComponents;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeReply;
import io.mycelium.machine.lease.LeaseKeeper;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;

/** Records that a node is stopped on purpose, so that its tasks do not count the lost attempt. */
public final class OrderlyStop {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

  /** The JDK runs shutdown hooks while one of these threads waits, if a signal is the cause. */
  private static final Set<String> SIGNAL_THREADS =
      Set.of("SIGTERM handler", "SIGINT handler", "SIGHUP handler");

  private OrderlyStop() {}

  /** Adds the first step of this node's shutdown. */
  public static void install(
      NodeContext context, long incarnation, ActorRef<NodeAgent.Command> agent) {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(context.system());
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeServiceUnbind(),
        "record the orderly stop",
        () -> isOrderly(shutdown) ? record(context, incarnation, agent) : leavePrograms(context));
  }

  /** Adds the step that stops the components, while they can still reach the fleet. */
  static void stopComponents(NodeContext context, StartedComponents components) {
    context.onShutdown(
        CoordinatedShutdown.PhaseServiceStop(),
        "stop the components",
        () -> {
          if (isOrderly(CoordinatedShutdown.get(context.system()))) {
            components.stop();
          }
        });
  }

  /** The further steps of a shutdown would end the programs that the next JVM can adopt. */
  private static CompletionStage<Done> leavePrograms(NodeContext context) {
    if (!SupervisedFolder.allIn(context.folders().attempts()).isEmpty()) {
      LeaseKeeper.halt("it was not stopped on purpose, and leaves its programs to its next start");
    }
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  /** A node that was downed, or whose JVM a component exits, shuts down through the same steps. */
  private static boolean isOrderly(CoordinatedShutdown shutdown) {
    return shutdown
            .getShutdownReason()
            .filter(CoordinatedShutdown.clusterLeavingReason()::equals)
            .isPresent()
        || isSignalled();
  }

  /** Whether a signal is ending this process. */
  public static boolean isSignalled() {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> SIGNAL_THREADS.contains(thread.getName()));
  }

  private static CompletionStage<Done> record(
      NodeContext context, long incarnation, ActorRef<NodeAgent.Command> agent) {
    // An attempt that the shutdown interrupts must not be reported as failed.
    agent.tell(new NodeAgent.Command.Stopping());
    return record(context, incarnation);
  }

  /** Tells the node's entity, and leaves the attempts running. */
  static CompletionStage<Done> record(NodeContext context, long incarnation) {
    return context
        .entities()
        .ask(
            NodeActor.KEY,
            context.node().value(),
            (ActorRef<NodeReply> replyTo) -> new NodeCommand.Stopping(incarnation, replyTo),
            ANSWER_LIMIT)
        .thenApply(recorded -> Done.getInstance());
  }
}
