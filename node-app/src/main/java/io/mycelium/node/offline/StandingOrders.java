package io.mycelium.node.offline;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.node.link.Frame;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.memory.SlotKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Watches the commands that a worker receives, and keeps a {@link StandingOrder} for each offline
 * resident: what the worker needs to run that resident without the fleet. Thread-safe.
 *
 * <p>The fleet may have removed a resident while the worker was away. So a standing order is
 * dropped when the worker has been connected for 30 s without running the order's attempt; a fleet
 * that still wants the resident starts it within that time. The fleet starts a resident only after
 * its components are loaded, so the seconds in which one of them loads are not counted.
 */
public final class StandingOrders {
  private static final int MAX_IDLE_SECONDS = 30;

  private final Map<SlotKey, StandingOrder.Load> slots = new HashMap<>();
  private final Set<SlotKey> loading = new HashSet<>();
  private final Map<LeaseHolder, SlotKey> running = new HashMap<>();
  private final Map<String, StandingOrder> orders = new TreeMap<>();
  private final Map<String, Integer> idleSeconds = new HashMap<>();

  /** The residents whose orders are from an earlier process, and may have been removed since. */
  private final Set<String> unconfirmed = new HashSet<>();

  private final Map<String, Long> ownRuns = new TreeMap<>();
  private final Map<String, String> secretNames = new TreeMap<>();
  private Frame.Settings settings;
  private boolean offline;

  /**
   * The state that is stored across restarts.
   *
   * @param ownRuns how many runs of each task the worker has started by itself
   * @param secretNames for each component, the gateway's last list of its secrets' names, in hex
   */
  public record Saved(
      List<StandingOrder> orders,
      Map<String, Long> ownRuns,
      Map<String, String> secretNames,
      Frame.Settings settings) {
    /** Before the first order. */
    public static final Saved NONE =
        new Saved(List.of(), Map.of(), Map.of(), new Frame.Settings(0, List.of()));
  }

  /** Continues from an earlier process. */
  public StandingOrders(Saved saved) {
    saved.orders().forEach(order -> orders.put(residentOf(order.task()), order));
    unconfirmed.addAll(orders.keySet());
    ownRuns.putAll(saved.ownRuns());
    secretNames.putAll(saved.secretNames());
    settings = saved.settings();
  }

  private static String residentOf(TaskId task) {
    return TaskOrigin.claimedBy(task.value(), TaskOrigin.Resident.class)
        .map(TaskOrigin.Resident::resident)
        .orElse("");
  }

  /** The state to store; equal values are returned until it changes. */
  public synchronized Saved saved() {
    return new Saved(
        List.copyOf(orders.values()), Map.copyOf(ownRuns), Map.copyOf(secretNames), settings);
  }

  /** Whether there is no order. */
  public synchronized boolean isEmpty() {
    return orders.isEmpty();
  }

  /** The fleet has sent its live settings. */
  public synchronized void use(Frame.Settings live) {
    settings = live;
  }

  /** Keeps the names of a component's secrets, which a program asks for before each start. */
  public synchronized void useSecretNames(ComponentId component, byte[] answer) {
    secretNames.put(component.value(), HexFormat.of().formatHex(answer));
  }

  /** The last such answer. */
  public synchronized Optional<byte[]> secretNames(ComponentId component) {
    return Optional.ofNullable(secretNames.get(component.value())).map(HexFormat.of()::parseHex);
  }

  /** Notes a command for the agent, and says whether it may be carried out. */
  public synchronized boolean admit(AgentCommand command) {
    if (command instanceof AgentCommand.Ensure load) {
      SlotKey slot = new SlotKey(load.component(), load.generation());
      if (slots.put(
              slot,
              new StandingOrder.Load(
                  load.component(),
                  load.version(),
                  load.root(),
                  load.generation(),
                  load.isolation()))
          == null) {
        loading.add(slot);
      }
    }
    return !offline;
  }

  /**
   * Notes a command for a runner, and says whether it may be carried out.
   *
   * @param stopping whether the worker shuts down
   */
  public synchronized boolean admit(RunnerCommand command, boolean stopping) {
    if (offline) {
      return false;
    }
    if (command instanceof RunnerCommand.Start start) {
      begin(start);
    } else if (command instanceof RunnerCommand.Cancel(TaskId task, long attempt)) {
      // The fleet also cancels an attempt that has failed, or whose worker shuts down.
      LeaseHolder holder = new LeaseHolder(task, attempt);
      orders
          .values()
          .removeIf(
              order -> !stopping && order.holder().equals(holder) && running.containsKey(holder));
    }
    return true;
  }

  private void begin(RunnerCommand.Start start) {
    Lease lease = start.lease();
    String resident = residentOf(lease.task());
    if (running.put(lease.holder(), new SlotKey(lease.component(), lease.generation())) != null
        || resident.isEmpty()) {
      return;
    }
    orders.remove(resident);
    idleSeconds.remove(resident);
    unconfirmed.remove(resident);
    ownRuns
        .keySet()
        .removeIf(
            task ->
                !task.equals(lease.task().value())
                    && residentOf(new TaskId(task)).equals(resident));
    List<StandingOrder.Load> loads =
        Stream.concat(start.beside().stream(), Stream.of(lease))
            .flatMap(
                each ->
                    Stream.ofNullable(slots.get(new SlotKey(each.component(), each.generation()))))
            .toList();
    if (start.offlineMs() > 0 && loads.size() > start.beside().size()) {
      orders.put(
          resident,
          new StandingOrder(
              lease.task(),
              lease.attempt(),
              loads,
              start.operation(),
              start.input(),
              start.offlineMs()));
    }
  }

  /** Notes a runner's report. */
  public synchronized void reported(RunnerReport report) {
    if (!(report instanceof RunnerReport.Progress || report instanceof RunnerReport.LogLines)) {
      running.remove(new LeaseHolder(report.task(), report.attempt()));
    }
  }

  /** A slot is loaded. */
  public synchronized void loaded(SlotKey slot) {
    loading.remove(slot);
  }

  /** A slot has ended, and its attempts with it. */
  public synchronized void gone(SlotKey slot) {
    slots.remove(slot);
    loading.remove(slot);
    running.values().removeIf(slot::equals);
  }

  /**
   * Counts one more second of contact with the fleet, and drops the standing orders that have been
   * idle for too long.
   *
   * @return whether every order from an earlier process has been repeated by the fleet or dropped
   */
  public synchronized boolean countLinkedSecond() {
    for (StandingOrder order : List.copyOf(orders.values())) {
      String resident = residentOf(order.task());
      if (!running.containsKey(order.holder())
          && !awaitsALoad(order)
          && idleSeconds.merge(resident, 1, Integer::sum) > MAX_IDLE_SECONDS) {
        orders.remove(resident);
        idleSeconds.remove(resident);
      }
    }
    return unconfirmed.stream().noneMatch(orders::containsKey);
  }

  private boolean awaitsALoad(StandingOrder order) {
    return order.loads().stream()
        .anyMatch(
            load -> loading.stream().anyMatch(slot -> slot.component().equals(load.component())));
  }

  /**
   * Stops admitting commands if there are standing orders, only their attempts run, and no slot
   * loads. Returns whether the worker is offline.
   */
  public synchronized boolean goOffline() {
    offline |=
        !orders.isEmpty()
            && loading.isEmpty()
            && orders.values().stream()
                .map(StandingOrder::holder)
                .toList()
                .containsAll(running.keySet());
    return offline;
  }

  /** Whether the attempt of an order was running when the worker went offline. */
  synchronized boolean isRunning(StandingOrder order) {
    return running.containsKey(order.holder());
  }

  /** Counts a run that the worker starts by itself, and returns the count. */
  synchronized long nextRun(TaskId task) {
    return ownRuns.merge(task.value(), 1L, Long::sum);
  }

  /** Drops all orders. */
  public synchronized void clear() {
    orders.clear();
  }
}
