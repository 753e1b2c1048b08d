package io.mycelium.machine.warden;

import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.identity.NodeMounts;
import io.mycelium.machine.identity.WardenKey;
import io.mycelium.machine.lease.LeaseWatch;
import io.mycelium.machine.warden.NodeStatus.Phase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The supervisor of one fleet's node processes on this machine. One thread makes all decisions;
 * process exits, node connections and command line requests only post work to that thread.
 */
public final class Warden implements AutoCloseable {
  /** How many nodes start at the same time: each takes a processor for some seconds. */
  private static final int MAX_STARTING = Math.max(2, Runtime.getRuntime().availableProcessors());

  private static final Logger LOG = LoggerFactory.getLogger(Warden.class);

  /** Between two reviews while something is awaited that causes no event. */
  private static final Duration POLL = Duration.ofMillis(100);

  private final WardenPlan plan;
  private final LongSupplier nanos = System::nanoTime;
  private final Consumer<WardenState> changes;
  private final ControlServer control;
  private final Deaths deaths;
  private final LeaseWatch leases = new LeaseWatch(nanos);
  private final WardenLoop loop = new WardenLoop();
  private final DeathReporter reporter;
  private final NodeStarter starter;
  private final WardenRestart restart;
  private final RunTimes times = new RunTimes(nanos);
  private final Map<String, NodeStatus> nodes = new TreeMap<>();
  private final Map<String, NodeProcess> processes = new HashMap<>();
  private final Map<String, NodeLine> lines = new HashMap<>();
  private final Set<String> seeded = new HashSet<>();
  private final Set<String> toldToStop = new HashSet<>();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private boolean stopping;
  private boolean unpublished;

  /**
   * Starts to supervise the nodes.
   *
   * @param before the nodes as the previous warden recorded them; running ones are adopted
   * @param deaths signs the death notices of exited nodes
   * @param changes called with each change of the state, on the warden's thread
   */
  Warden(
      WardenPlan plan,
      List<WardenState.NodeState> before,
      Deaths deaths,
      WardenKey key,
      Consumer<WardenState> changes) {
    this.plan = plan;
    this.starter = new NodeStarter(plan, nanos);
    this.restart = new WardenRestart(this, plan);
    this.deaths = deaths;
    this.changes = changes;
    this.reporter =
        new DeathReporter(
            deaths,
            leases,
            loop,
            this::mayBeDead,
            dead -> lines.values().forEach(line -> line.order(dead)));
    plan.names().forEach(name -> nodes.put(name, NodeStatus.waiting(name)));
    control = new ControlServer(plan.secret(), key, new WardenDesk(this, loop, plan, restart));
    before.stream().filter(each -> nodes.containsKey(each.name())).forEach(this::resume);
    control.start();
    loop.later(this::publish);
    loop.review(this::review);
  }

  /** Waits until the warden has been stopped and all its nodes have exited. */
  public void awaitStopped() throws InterruptedException {
    stopped.await();
  }

  private void resume(WardenState.NodeState before) {
    String name = before.name();
    var running = before.process().running();
    nodes.put(name, NodeStatus.resumed(before, running.isPresent()));
    running.ifPresentOrElse(
        handle -> {
          processes.put(name, NodeProcess.adopt(handle));
          times.ready(name);
          LOG.info("adopted {}, process {}", name, before.pid());
        },
        () -> reporter.reportEarlier(plan.fleet(), before));
  }

  /** A node that has started meanwhile at the same port must not be reported dead. */
  private boolean mayBeDead(MemberAddress address) {
    return !stopping
        && nodes.values().stream()
            .map(NodeStatus::ready)
            .noneMatch(now -> now != null && now.artery().equals(address));
  }

  /** Does what is due, and returns the time until the next review. */
  private Duration review() {
    if (stopping) {
      return LeaseWatch.CALM_INTERVAL;
    }
    if (unpublished) {
      publish();
    }
    Map.copyOf(processes)
        .forEach(
            (name, process) -> {
              if (process.isGone()) {
                ended(name, process, "an unknown exit code (adopted process)");
              }
            });
    boolean calm = true;
    for (NodeStatus node : nodes.values()) {
      String name = node.name();
      calm &= leases.enforce(plan.fleet().node(name), node.process().pid(), () -> kill(name));
      calm &= node.ready() != null || node.phase() == Phase.HELD;
    }
    for (StartPlan.Start start : StartPlan.next(nodes.values(), nanos.getAsLong(), MAX_STARTING)) {
      try {
        if (!starter.mayConnect(start.name())) {
          start(start);
        }
      } catch (WardenException e) {
        change(node(start.name()).ended(nanos.getAsLong(), false));
        refused(start.name(), new ControlLine.Refused(OperatorWords.of(e)));
      }
    }
    return calm && !unpublished && processes.values().stream().noneMatch(NodeProcess::isAdopted)
        ? LeaseWatch.CALM_INTERVAL
        : POLL;
  }

  private void start(StartPlan.Start start) {
    String name = start.name();
    Optional<String> obstacle = starter.prepare(name);
    if (obstacle.isPresent()) {
      refused(name, new ControlLine.Refused(obstacle.get(), true));
      return;
    }
    times.starting(name);
    NodeProcess process = starter.start(start);
    processes.put(name, process);
    // A node with an advertised address ignores its seeds, and finds the cluster in the journal.
    if (!start.seeds().isEmpty() && Machine.of(plan.fleet().root()).isEmpty()) {
      seeded.add(name);
    }
    change(node(name).started(process.mark()));
    LOG.info("started {} as process {}, seeds {}", name, process.mark().pid(), start.seeds());
    process.onEnd(how -> loop.later(() -> ended(name, process, how)));
  }

  private NodeStatus node(String name) {
    NodeStatus node = nodes.get(name);
    if (node == null) {
      throw new WardenException(
          "there is no node '%s'; the nodes here are %s".formatted(name, nodes.keySet()));
    }
    return node;
  }

  /** Registers the connection that a node's process has opened. */
  void opened(WardenCall.Hello hello, NodeLine line) {
    String name = hello.name();
    if (!hello.fleet().equals(plan.fleet().fleet())) {
      throw new WardenException(
          "%s belongs to fleet %s, but this is the warden of %s"
              .formatted(name, hello.fleet(), plan.fleet().fleet()));
    }
    if (!node(name).process().isSame(hello.process())) {
      adopt(hello);
    }
    NodeLine old = lines.put(name, line);
    if (old != null) {
      old.close();
    }
    deaths.recent().forEach(line::order);
    if (hello.ready() != null) {
      becameReady(name, hello.ready());
    }
  }

  // The connecting process holds the node's directory lock, so no other process can run the node.
  private void adopt(WardenCall.Hello hello) {
    ProcessHandle handle =
        hello
            .process()
            .running()
            .orElseThrow(
                () ->
                    new WardenException(
                        "%s claims to be process %d, which is not running"
                            .formatted(hello.name(), hello.process().pid())));
    NodeProcess beside = processes.put(hello.name(), NodeProcess.adopt(handle));
    if (beside != null) {
      beside.kill();
    }
    change(node(hello.name()).adopted(hello.process(), hello.ready()));
    LOG.info("adopted {}, process {}, which has called", hello.name(), handle.pid());
  }

  /** Handles a report that a node has sent over its connection. */
  void said(WardenCall.Hello hello, ControlLine report) {
    if (!node(hello.name()).process().isSame(hello.process())) {
      return;
    }
    switch (report) {
      case ControlLine.Ready ready -> becameReady(hello.name(), ready);
      case ControlLine.Refused why -> refused(hello.name(), why);
      case ControlLine.Prepared step -> restart.answered(hello.name(), step);
      case ControlLine.Run _, ControlLine.Dead _, ControlLine.Stop _, ControlLine.Prepare _ ->
          LOG.warn("{} sent a command instead of a report: {}", hello.name(), report);
    }
  }

  private void becameReady(String name, ControlLine.Ready ready) {
    deaths.forget(ready.artery());
    times.ready(name);
    change(node(name).ready(ready));
  }

  /** Records that a node can't run. */
  void refused(String name, ControlLine.Refused why) {
    LOG.error("{} can't run: {}", name, why.message());
    change((why.lasting() ? node(name).held() : node(name)).refused(why.message()));
  }

  /** Forgets a closed connection; the node's process may still run. */
  void closed(String name, NodeLine line) {
    lines.remove(name, line);
  }

  private void ended(String name, NodeProcess process, String how) {
    if (!processes.remove(name, process)) {
      return;
    }
    NodeStatus before = node(name);
    boolean steady = times.ended(name);
    LOG.atLevel(toldToStop.contains(name) ? Level.INFO : Level.WARN)
        .log("{} (process {}) has ended with {}", name, process.mark().pid(), how);
    NodeStatus after = before.ended(nanos.getAsLong(), steady);
    boolean isOnPurpose = toldToStop.remove(name) || process.wasKilled();
    if (!isOnPurpose
        && before.ready() == null
        && times.keepsCrashing(name)
        && before.problem().isEmpty()) {
      after =
          after.refused(
              "its process keeps ending before it is ready, last with %s; see %s"
                  .formatted(how, NodeLog.of(plan.fleet().node(name))));
    }
    change(after);
    seeded.remove(name);
    if (!stopping) {
      reporter.report(plan.fleet().node(name), before.ready(), process.mark().pid());
      for (String stranded : StartPlan.stranded(nodes.values(), seeded)) {
        LOG.warn("restarting {}, because the nodes that it was to join have ended", stranded);
        seeded.remove(stranded);
        kill(stranded);
      }
    }
  }

  private void change(NodeStatus node) {
    nodes.put(node.name(), node);
    publish();
  }

  /** The present state, which the state file may lack, as on a full disk. */
  WardenState state() {
    return new WardenState(
        plan.fleet().root().toString(),
        ProcessMark.current(),
        control.port(),
        plan.secret(),
        nodes.values().stream().map(node -> node.state(times.startTook(node.name()))).toList());
  }

  private void publish() {
    try {
      changes.accept(state());
      unpublished = false;
    } catch (WardenException e) {
      if (!unpublished) {
        LOG.error("the warden's state can't be published; retrying", e);
      }
      unpublished = true;
    }
  }

  /** Prevents the restart of a node after its next exit. */
  void hold(String name) {
    change(node(name).held());
  }

  /** Lets a node that was held start again. */
  void release(String name) {
    if (toldToStop.contains(name)) {
      change(node(name).stopping());
    } else if (node(name).phase() == Phase.HELD) {
      change(node(name).letGo());
    }
  }

  /** Kills a node's process without a shutdown, as a power failure would. */
  void kill(String name) {
    running(name).kill();
  }

  /** Stops a node gracefully, without a time limit; the node is not restarted. */
  void end(String name) {
    NodeProcess process = running(name);
    hold(name);
    stop(name, process);
  }

  /** Stops a node gracefully if it runs, without a time limit; a new node then takes its name. */
  void replaceAfterEnd(String name) {
    node(name);
    NodeMounts.read().requireReplaceable(plan.fleet(), name);
    starter.replaceAtNextStart(name);
    NodeProcess process = processes.get(name);
    if (process != null) {
      stop(name, process);
    }
    release(name);
  }

  private NodeProcess running(String name) {
    node(name);
    NodeProcess process = processes.get(name);
    if (process == null) {
      throw new WardenException("node %s does not run".formatted(name));
    }
    return process;
  }

  /** Backs up the fleet. This is slow, so it must not run on the warden's thread. */
  String backup(String file, Consumer<String> progress) {
    return plan.backup().write(Path.of(file), progress);
  }

  /** Copies the journal for a scheduled backup; as slow as {@link #backup}. */
  String copyJournal(Consumer<String> progress) {
    plan.journalCopy().accept(progress);
    return "copied";
  }

  /** Stops all nodes, killing those that exceed the time limit, and then the warden. */
  @Override
  public synchronized void close() {
    if (stopped.getCount() == 0) {
      return;
    }
    Map<String, NodeProcess> running = new TreeMap<>();
    Map<String, String> ids = new HashMap<>();
    loop.now(
        () -> {
          stopping = true;
          loop.stopReviews();
          nodes.forEach(
              (name, node) ->
                  Optional.ofNullable(node.ready())
                      .ifPresent(ready -> ids.put(name, ready.node())));
          processes.forEach(this::stop);
          running.putAll(processes);
        });
    NodeShutdown.finish(plan, running, ids);
    finish();
  }

  /** The connection of each ready node; empty for one that has not called this warden yet. */
  Map<String, Optional<NodeLine>> readyLines() {
    Map<String, Optional<NodeLine>> ready = new HashMap<>();
    loop.now(
        () ->
            nodes.values().stream()
                .filter(node -> node.ready() != null)
                .map(NodeStatus::name)
                .forEach(name -> ready.put(name, Optional.ofNullable(lines.get(name)))));
    return ready;
  }

  /** Whether the next warden needs the state file, with the nodes that are held or were killed. */
  boolean isRestarting() {
    return restart.hasBegun();
  }

  /**
   * Ends the nodes and the warden, but not the programs with these tokens. The JVMs are killed,
   * since a node's shutdown cancels its attempts.
   */
  synchronized void closeKeeping(Set<String> kept) {
    if (stopped.getCount() == 0) {
      return;
    }
    LOG.info("restarting, and keeping {} programs", kept.size());
    List<NodeStatus> last = new ArrayList<>();
    loop.now(
        () -> {
          stopping = true;
          loop.stopReviews();
          last.addAll(nodes.values());
          processes.values().forEach(NodeProcess::kill);
          processes.clear();
        });
    try {
      for (NodeStatus node : last) {
        if (NodeShutdown.leavePrograms(plan.fleet().node(node.name()), node, kept)) {
          loop.now(() -> deaths.attest(node.ready(), node.process().pid()));
        }
      }
    } finally {
      finish();
    }
  }

  private void finish() {
    control.close();
    loop.close();
    stopped.countDown();
  }

  private void stop(String name, NodeProcess process) {
    toldToStop.add(name);
    NodeLine line = lines.get(name);
    // A node that still waits for other machines, possibly for long, reads no commands yet.
    if (line == null
        || (node(name).ready() == null && Machine.of(plan.fleet().root()).isPresent())) {
      process.end();
    } else {
      line.order(new ControlLine.Stop());
    }
  }
}
