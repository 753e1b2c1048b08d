package io.mycelium.simulation;

import io.mycelium.actors.event.WireMessage;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.node.link.Frame;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The links between processes, and between each node's instances and its agent. A link keeps the
 * order of its messages unless a fault changes it; that to an agent always does.
 */
final class SimulatedNetwork {
  private static final long MAX_LATENCY_NANOS = 3 * VirtualTime.MS;
  private static final ClassValue<String> NAMES =
      new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
          return type.getName().substring(type.getPackageName().length() + 1).replace('$', '.');
        }
      };

  private final World world;
  private final Map<Link, Long> lastArrivalNanos = new HashMap<>();

  private record Link(int from, int to) {}

  SimulatedNetwork(World world) {
    this.world = world;
  }

  /** Whether the message takes a link, as opposed to going straight into a mailbox. */
  static boolean carries(NodeProcess from, NodeProcess to, Object message) {
    return from.equals(to)
        ? message instanceof AgentReport || message instanceof AgentCommand
        : message instanceof WireMessage;
  }

  /** Runs {@code arrive} in the receiver once for each copy of the message that gets there. */
  void send(NodeProcess from, NodeProcess to, Object message, Runnable arrive) {
    String name = NAMES.get(message.getClass());
    world.story.mix(name);
    if (!from.reaches(to) || world.faults.hit(Action.LOSE, name).isPresent()) {
      return;
    }
    boolean toAgent = from.equals(to) || message instanceof Frame;
    long soonest = world.time.nanos() + world.time.draw(to.uid, MAX_LATENCY_NANOS);
    Optional<Long> overtaken = toAgent ? Optional.empty() : heldUntil(Action.REORDER, name);
    long arrival =
        overtaken.orElseGet(
            () ->
                lastArrivalNanos.merge(
                    new Link(from.uid, to.uid),
                    heldUntil(Action.DELAY, name).orElse(soonest),
                    Math::max));
    Runnable ifConnected =
        () -> {
          // A frozen process reads what its socket has received when it resumes, also if removed.
          if (from.reaches(to)) {
            world.time.run(to, arrive);
          }
        };
    world.time.after(null, arrival - world.time.nanos(), ifConnected);
    heldUntil(Action.REPEAT, name)
        .ifPresent(
            again ->
                world.time.after(
                    null, (toAgent ? arrival : again) - world.time.nanos(), ifConnected));
  }

  private Optional<Long> heldUntil(Action fault, String name) {
    long now = world.time.nanos();
    return world
        .faults
        .hit(fault, name)
        .map(
            step ->
                now + world.time.draw(name.hashCode(), step.endMs() * VirtualTime.MS - now + 1));
  }
}
