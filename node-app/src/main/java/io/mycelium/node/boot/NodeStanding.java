package io.mycelium.node.boot;

import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeDescription;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * An actor that polls this node's {@code NodeActor} and copies the node's kind and drain state to
 * its card. If the entity reports a newer incarnation, or this one as lost, the process must exit,
 * because its further work is void.
 */
final class NodeStanding {
  private static final Duration EVERY = Duration.ofSeconds(1);

  private sealed interface Command {}

  private record Ask() implements Command {}

  private record Answer(NodeDescription node) implements Command {}

  private NodeStanding() {}

  /**
   * Creates the actor for one incarnation of a node.
   *
   * @param ended called with the reason if this incarnation was declared lost
   * @param superseded called with the reason if a newer incarnation exists
   */
  static Behavior<Void> create(
      NodeId node,
      long incarnation,
      Entities entities,
      ActorRef<NodeAgent.Command> agent,
      Consumer<String> ended,
      Consumer<String> superseded) {
    return Behaviors.<Command>setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      ActorRef<NodeDescription> answers =
                          context.messageAdapter(NodeDescription.class, Answer::new);
                      timers.startTimerWithFixedDelay(new Ask(), Duration.ZERO, EVERY);
                      return Behaviors.receiveMessage(
                          command -> {
                            switch (command) {
                              case Ask ask ->
                                  entities.tell(
                                      NodeActor.KEY,
                                      node.value(),
                                      new NodeCommand.Describe(answers));
                              case Answer(var known) -> {
                                String reason = whyVoid(known, incarnation);
                                if (reason.isEmpty()) {
                                  agent.tell(
                                      new NodeAgent.Command.Describe(
                                          facts ->
                                              facts.withStanding(
                                                  known.state().kind(), known.state().drained())));
                                } else {
                                  (known.state().incarnation() > incarnation ? superseded : ended)
                                      .accept(reason);
                                  return Behaviors.stopped();
                                }
                              }
                            }
                            return Behaviors.same();
                          });
                    }))
        .unsafeCast();
  }

  private static String whyVoid(NodeDescription known, long incarnation) {
    long newest = known.state().incarnation();
    if (newest > incarnation) {
      return ("node %s has started again: this process is incarnation %d, the current one"
              + " is %d; if both were started on purpose, one directory is a copy of the"
              + " other: remove it")
          .formatted(known.node().shortForm(), incarnation, newest);
    }
    return newest == incarnation && known.state().lost()
        ? "incarnation %d of node %s was declared lost"
            .formatted(incarnation, known.node().shortForm())
        : "";
  }
}
