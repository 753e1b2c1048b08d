package io.mycelium.node.api.drain;

import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.DrainWork;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.node.api.DrainOrder;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The drains and resumes that this node works on. Calls block for a bounded time. */
public final class NodeDrains {
  /** How long a request waits for the end of its run. */
  private static final Duration TURN = Duration.ofMillis(300);

  /** How long a request waits for the declared move of one task. */
  private static final Duration MOVE_TURN = Duration.ofSeconds(20);

  /** How long the outcome of an order with an id is kept. */
  private static final Duration KEPT = Duration.ofMinutes(10);

  /** How long the outcome of an order without an id is kept, unless a caller reads it. */
  private static final Duration KEPT_UNNAMED = Duration.ofMinutes(1);

  private static final int MAX_RUNNING = 256;

  /** A worker may order its own drain, and must not use up the room of all other nodes. */
  static final int MAX_RUNNING_FOR_NODE = 8;

  private static final int MAX_KEPT = 4096;

  private final DrainedFleet fleet;
  private final Map<Key, DrainRun> runs = new ConcurrentHashMap<>();

  /** Identifies a run; {@code task} is empty unless it moves only that task. */
  private record Key(DrainOrder order, String task) {}

  /** Drains of this fleet. */
  public NodeDrains(DrainedFleet fleet) {
    this.fleet = fleet;
  }

  /** Starts the work of an order unless it has been started, and returns its progress. */
  public Outcome order(DrainOrder order, Principal who) {
    forgetOld();
    Key key = new Key(order, "");
    DrainRun run = runs.get(key);
    if (run == null || isOverruled(order, run)) {
      run = start(key, who);
    }
    DrainWork work = run.await(TURN);
    if (!work.isRunning() && order.id().isEmpty()) {
      runs.remove(key, run);
    }
    String node = order.node().value();
    return Outcome.done(node, new NodesApi.DrainFacts(node, run.isDrained(), work));
  }

  /** An order without an id always takes effect, also right after its opposite. */
  private boolean isOverruled(DrainOrder order, DrainRun earlier) {
    return order.id().isEmpty()
        && (order.marksAtOnce() || (!earlier.isRunning() && earlier.isDrained()))
        && isDrained(order.node()) != order.drained();
  }

  private DrainRun start(Key key, Principal who) {
    DrainOrder order = key.order();
    boolean marked = isDrained(order.node()) == order.drained();
    requireRoom();
    requireRoomFor(key);
    if (order.marksAtOnce()) {
      var _ = fleet.nodes().setDrained(order.node(), order.drained(), who).orThrow();
    }
    runs.forEach(
        (other, run) -> {
          if (other.order().node().equals(order.node()) && !other.equals(key)) {
            if (other.order().drained() != order.drained()) {
              // A check may refuse the order. If it passes, the other run sees the node's mark.
              if (!order.checksFirst()) {
                run.cancel();
              }
            } else if (order.move()) {
              run.repeat();
            }
          }
        });
    DrainRun fresh = new DrainRun(fleet, order, who, marked || order.marksAtOnce());
    DrainRun run =
        runs.merge(key, fresh, (old, _) -> !order.marksAtOnce() && old.isRunning() ? old : fresh);
    if (run.equals(fresh)) {
      Thread.ofVirtual().name("drain").start(fresh::run);
    }
    return run;
  }

  /** Moves one task off a drained node. A declared move goes on if it outlasts the call. */
  public Outcome move(TaskId id, NodeId from, Principal who) {
    Optional<Resource> task = fleet.tasks().await(id, Duration.ZERO);
    Optional<DeclaredMove> move =
        task.filter(found -> found.text("node").equals(from.value()))
            .flatMap(found -> fleet.nodes().moveOf(found, DrainOrder.USUAL_TIMEOUT));
    if (move.isEmpty()) {
      return fleet.nodes().restart(id, from, who);
    }
    if (isDrained(from)) {
      forgetOld();
      requireRoom();
      DrainOrder order = DrainOrder.of(from, true, "");
      DrainRun fresh = new DrainRun(fleet, order, who, true);
      DrainRun run =
          runs.merge(new Key(order, id.value()), fresh, (old, _) -> old.isRunning() ? old : fresh);
      if (run.equals(fresh)) {
        Thread.ofVirtual().name("drain").start(() -> fresh.runOnly(id.value(), move.get()));
      }
      DrainWork work = run.await(MOVE_TURN);
      if (!work.isRunning() && !work.state().equals("done")) {
        return new Outcome.Refused(
            Outcome.Reason.CONFLICT,
            work.reason().isEmpty() ? work.lines().getLast().text() : work.reason());
      }
    }
    return new Outcome.Done(fleet.tasks().await(id, Duration.ZERO).orElseGet(task::orElseThrow));
  }

  private boolean isDrained(NodeId node) {
    return fleet
        .nodes()
        .isDrained(node)
        .orElseThrow(
            () ->
                new ApiException(
                    ApiError.NOT_FOUND, "there is no node '%s'".formatted(node.shortForm())));
  }

  private void requireRoom() {
    if (runs.values().stream().filter(DrainRun::isRunning).count() >= MAX_RUNNING) {
      throw new ApiException(
          ApiError.OVERLOADED,
          "this node works on %d drains, which is the limit; repeat the request later"
              .formatted(MAX_RUNNING));
    }
  }

  private void requireRoomFor(Key key) {
    long running =
        runs.entrySet().stream()
            .filter(run -> run.getValue().isRunning() && !run.getKey().equals(key))
            .map(Map.Entry::getKey)
            .filter(other -> other.task().isEmpty())
            .filter(other -> other.order().node().equals(key.order().node()))
            .count();
    if (key.order().drained() && running >= MAX_RUNNING_FOR_NODE) {
      throw new ApiException(
          ApiError.OVERLOADED,
          "%d drains of this node are running, which is the limit; repeat the request later"
              .formatted(MAX_RUNNING_FOR_NODE));
    }
  }

  private void forgetOld() {
    Duration now = fleet.clock().now();
    boolean full = runs.size() > MAX_KEPT;
    runs.entrySet()
        .removeIf(
            each ->
                each.getValue()
                    .hasEndedBefore(
                        now.minus(
                            full || each.getKey().order().id().isEmpty() ? KEPT_UNNAMED : KEPT)));
  }
}
