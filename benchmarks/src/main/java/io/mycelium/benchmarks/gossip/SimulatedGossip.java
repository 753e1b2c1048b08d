package io.mycelium.benchmarks.gossip;

import io.mycelium.actors.spore.ReplicatorWire;
import io.mycelium.simulation.EventQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.apache.pekko.cluster.ddata.AbstractReplicatedData;

/**
 * The replicators of many nodes in virtual time, as those of Pekko 1.7.0 treat data without deltas.
 * Each compares digests with random others, one after the other, and both exchange the values that
 * differ; a node's write goes to all others at once. Values stand for their digests. All nodes have
 * the same keys, and no message is lost.
 */
final class SimulatedGossip<D extends AbstractReplicatedData<D>> {
  private static final long LATENCY_NANOS = Duration.ofMillis(5).toNanos();
  private static final Duration LIMIT = Duration.ofMinutes(10);
  private static final Duration STEP = Duration.ofMillis(10);
  private static final double NEARLY_ALL = 0.99;

  private final SporeScenario scenario;
  private final SplittableRandom random;
  private final ReplicatorWire wire;
  private final EventQueue queue = new EventQueue();
  private final List<Replica<D>> replicas = new ArrayList<>();
  private long runNanos;
  private long sentBytes;

  /**
   * The replicated data of one node.
   *
   * @param values its values by key
   * @param shown the values that its replicator has announced to it
   */
  private record Replica<D>(Map<String, D> values, Map<String, D> shown) {}

  /**
   * Creates nodes that all have the same values.
   *
   * @param everywhere the initial values, by key
   */
  SimulatedGossip(
      SporeScenario scenario,
      SplittableRandom random,
      ReplicatorWire wire,
      Map<String, D> everywhere) {
    this.scenario = scenario;
    this.random = random.split();
    this.wire = wire;
    int status = wire.status(everywhere.keySet());
    for (int i = 0; i < scenario.nodes(); i++) {
      int node = i;
      Replica<D> replica = new Replica<>(new TreeMap<>(everywhere), new HashMap<>(everywhere));
      replicas.add(replica);
      each(scenario.gossipInterval(), () -> ask(node, status));
      each(scenario.notifyInterval(), () -> replica.shown().putAll(replica.values()));
    }
  }

  int nodes() {
    return replicas.size();
  }

  int anyNode(RandomGenerator chance) {
    return chance.nextInt(nodes());
  }

  /** The virtual time. */
  Duration now() {
    return Duration.ofNanos(queue.now());
  }

  /** The bytes that all nodes together have sent. */
  long sentBytes() {
    return sentBytes;
  }

  /** Lets time pass. */
  void run(Duration time) {
    runNanos += time.toNanos();
    while (queue.next(runNanos)) {}
  }

  /** Runs an action periodically, first at a random moment. */
  void each(Duration interval, Runnable action) {
    repeat(random.nextLong(interval.toNanos()), interval.toNanos(), action);
  }

  private void repeat(long at, long intervalNanos, Runnable action) {
    queue.at(
        at,
        () -> {
          action.run();
          repeat(at + intervalNanos, intervalNanos, action);
        });
  }

  /**
   * Lets time pass until nearly all nodes have a matching value, and returns how long that took.
   */
  Duration await(String key, Predicate<D> news) {
    Duration taken = Duration.ZERO;
    while (taken.compareTo(LIMIT) < 0 && knowing(key, news) < NEARLY_ALL * nodes()) {
      run(STEP);
      taken = taken.plus(STEP);
    }
    return taken;
  }

  private long knowing(String key, Predicate<D> news) {
    return replicas.stream().filter(each -> news.test(value(each.shown(), key))).count();
  }

  /** Writes a new value on a node. */
  void write(int node, String key, D news) {
    Replica<D> writer = replicas.get(node);
    merge(writer, key, news);
    if (!scenario.pushed()) {
      return;
    }
    D written = value(writer.values(), key);
    int bytes = wire.write(key, written);
    for (int i = 0; i < nodes(); i++) {
      if (i != node) {
        Replica<D> other = replicas.get(i);
        send(
            bytes,
            () -> {
              merge(other, key, written);
              send(wire.written(), () -> {});
            });
      }
    }
  }

  private void ask(int node, int statusBytes) {
    Replica<D> asker = replicas.get(node);
    Replica<D> asked = replicas.get((node + 1 + random.nextInt(nodes() - 1)) % nodes());
    Map<String, D> digests = new TreeMap<>(asker.values());
    send(statusBytes, () -> answer(asked, asker, digests));
  }

  private void answer(Replica<D> asked, Replica<D> asker, Map<String, D> digests) {
    Map<String, D> differing = new TreeMap<>(asked.values());
    differing
        .entrySet()
        .removeIf(each -> Objects.equals(each.getValue(), digests.get(each.getKey())));
    if (!differing.isEmpty()) {
      send(
          wire.gossip(differing, true),
          () -> {
            differing.forEach((key, value) -> merge(asker, key, value));
            Map<String, D> back = new TreeMap<>(asker.values());
            back.keySet().retainAll(differing.keySet());
            send(
                wire.gossip(back, false),
                () -> back.forEach((key, value) -> merge(asked, key, value)));
          });
    }
  }

  private static <D extends AbstractReplicatedData<D>> void merge(
      Replica<D> replica, String key, D value) {
    D merged = value(replica.values(), key).mergeData(value);
    // Reuses the object where possible, since identical objects compare at once.
    replica.values().put(key, merged.equals(value) ? value : merged);
  }

  private static <D> D value(Map<String, D> values, String key) {
    return Objects.requireNonNull(values.get(key));
  }

  private void send(int bytes, Runnable arrived) {
    sentBytes += bytes;
    queue.at(queue.now() + LATENCY_NANOS, arrived);
  }
}
