package io.mycelium.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.jspecify.annotations.Nullable;

/**
 * Cluster sharding with a shard for each entity. As in Pekko, only a message starts an entity, the
 * messages for a stopping one are buffered, and those for a dead host are lost until its removal.
 */
final class SimulatedSharding {
  private static final long HANDOFF_MS = 10_000;

  private final World world;
  private final Map<String, Shard> shards = new LinkedHashMap<>();
  private List<NodeProcess> balancedFor = List.of();

  /** The stay of one entity on one host. */
  private static final class Shard {
    private final String type;
    private final String id;
    private final NodeProcess host;
    private final List<Object> buffer = new ArrayList<>();
    private @Nullable ActorRef<Object> entity;
    private @Nullable NodeProcess next;
    private boolean moved;

    Shard(String type, String id, NodeProcess host) {
      this.type = type;
      this.id = id;
      this.host = host;
    }

    EntityTypes.Type<?> definition() {
      return Objects.requireNonNull(host.types.get(type));
    }
  }

  SimulatedSharding(World world) {
    this.world = world;
  }

  Optional<NodeProcess> hostOf(String persistenceId) {
    return Optional.ofNullable(shards.get(persistenceId)).map(shard -> shard.host);
  }

  void send(NodeProcess from, String type, String id, Object message) {
    Shard known = shards.get(type + "|" + id);
    if (known != null && !known.host.removed) {
      send(from, known, message);
    } else if (from.answers() && !hosts().isEmpty()) {
      send(from, allocate(type, id, home(type, id)), message);
    }
  }

  private void send(NodeProcess from, Shard shard, Object message) {
    if (from.equals(shard.host)) {
      from.afterMs(0, () -> deliver(shard, message));
    } else {
      world.network.send(from, shard.host, message, () -> deliver(shard, message));
    }
  }

  private Shard allocate(String type, String id, NodeProcess host) {
    if (hosts().size() < world.cluster.members.size()) {
      balancedFor = List.of();
    }
    Shard shard = new Shard(type, id, host);
    shards.put(type + "|" + id, shard);
    return shard;
  }

  private void deliver(Shard shard, Object message) {
    if (shard.moved) {
      send(shard.host, shard.type, shard.id, message);
    } else if (shard.next != null) {
      shard.buffer.add(message);
    } else {
      if (shard.entity == null) {
        shard.entity = start(shard);
      }
      shard.entity.tell(message);
    }
  }

  private ActorRef<Object> start(Shard shard) {

    ActorRef<ClusterSharding.ShardCommand> watcher =
        shard.host.spawn(
            Behaviors.setup(
                context -> {
                  context.watch(Objects.requireNonNull(shard.entity));
                  return Behaviors.receive(ClusterSharding.ShardCommand.class)
                      .onAnyMessage(
                          _ -> {
                            stop(shard, shard.host);
                            return Behaviors.same();
                          })
                      .onSignal(
                          Terminated.class,
                          _ -> {
                            stopped(shard);
                            return Behaviors.stopped();
                          })
                      .build();
                }));
    return shard.host.spawn(shard.definition().create().apply(shard.id, watcher)).unsafeUpcast();
  }

  private void stop(Shard shard, NodeProcess next) {
    if (shard.next != null) {
      return;
    }
    shard.next = next;
    ActorRef<Object> entity = shard.entity;
    if (entity == null) {
      stopped(shard);
    } else {
      entity.tell(shard.definition().stop());
      shard.host.afterMs(
          HANDOFF_MS,
          () -> {
            if (entity.equals(shard.entity)) {
              world.system().stop(Adapter.toClassic(entity));
            }
          });
    }
  }

  private void stopped(Shard shard) {
    if (shard.next != null && !shard.next.equals(shard.host) && !shard.host.removed) {
      shard.moved = true;
      allocate(shard.type, shard.id, shard.next);
      balancedFor = List.of();
    }
    shard.entity = null;
    shard.next = null;
    shard.buffer.forEach(message -> deliver(shard, message));
    shard.buffer.clear();
  }

  /** Passivates or moves the running entities that the step names; false if there are none. */
  boolean stopEntities(Step step) {
    List<NodeProcess> hosts = hosts();
    List<Shard> running =
        shards.values().stream()
            .filter(
                shard ->
                    shard.entity != null && hosts.contains(shard.host) && step.concerns(shard.type))
            .toList();
    int distance = step.action() == Action.PASSIVATE ? 0 : 1;
    running.forEach(
        shard -> stop(shard, hosts.get((hosts.indexOf(shard.host) + distance) % hosts.size())));
    return !running.isEmpty();
  }

  /** Moves misplaced shards, which needs an answer from every member. */
  void rebalance() {
    List<NodeProcess> plan = Stream.concat(hosts().stream(), sclerotia().stream()).toList();
    if (plan.isEmpty()
        || plan.equals(balancedFor)
        || !world.cluster.members.stream().allMatch(NodeProcess::answers)) {
      return;
    }
    balancedFor = plan;
    for (Shard shard : List.copyOf(shards.values())) {
      NodeProcess home = shard.host.removed ? shard.host : home(shard.type, shard.id);
      if (!home.equals(shard.host)) {
        balancedFor = List.of();
        stop(shard, home);
      }
    }
  }

  private NodeProcess home(String type, String id) {
    for (NodeProcess host : hosts()) {
      if (id.startsWith(host.machine.id.value())) {
        return host;
      }
    }
    long key = (type + id).hashCode();
    return Collections.max(
        sclerotia(),
        Comparator.comparingLong(
            host -> new SplittableRandom(key * host.machine.name.hashCode()).nextLong()));
  }

  /** The hosts that are sclerotia; all hosts if none is. */
  private List<NodeProcess> sclerotia() {
    List<NodeProcess> chosen =
        hosts().stream()
            .filter(host -> host.card != null && host.card.kind().isSclerotium())
            .toList();
    return chosen.isEmpty() ? hosts() : chosen;
  }

  private List<NodeProcess> hosts() {
    return world.cluster.members.stream()
        .filter(member -> member.answers() && !member.leaving)
        .toList();
  }
}
