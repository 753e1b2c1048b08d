package io.mycelium.benchmarks;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Openness;
import io.mycelium.actors.fleet.FleetEvent;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.instance.ComponentEvent;
import io.mycelium.actors.instance.Lease;
import io.mycelium.actors.node.Capacity;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeEvent;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.persistence.NewEvent;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Appends the events of nodes that never ran, and of their tasks, to the log of a stopped fleet.
 */
final class GeneratedFleet {
  private static final String FLEET = FleetSupervisor.KEY.name() + "|" + FleetSupervisor.ID;
  private static final String TASK = TaskActor.KEY.name() + "|";
  private static final Cause CAUSE = Cause.of("bench", "generate");
  private static final ComponentId COMPONENT = new ComponentId("empty");
  private static final Version VERSION = Version.parse("1.0.0");
  private static final Digest ROOT = Digest.of(new byte[0]);
  private static final int BATCH = 500;
  private static final NetworkTask BODY =
      new NetworkTask.RunComponent(
          COMPONENT,
          VersionRange.ANY,
          new Work(
              "nothing",
              new byte[0],
              Work.Requirements.NONE,
              new Work.OnCutOff.Stop(),
              Duration.ofHours(1)));

  private final FleetStore store;
  private final Map<String, Audited<String>> heads = new HashMap<>();
  private final Map<String, List<NewEvent>> unwritten = new LinkedHashMap<>();

  GeneratedFleet(FleetStore store) {
    this.store = store;
    resume(FLEET);
  }

  /** Lets the next event of an entity follow its stored ones. */
  void resume(String entity) {
    store.reader().last(entity).ifPresent(row -> heads.put(entity, Audited.at(row.envelope(), "")));
  }

  /** Tasks with these numbers, on an instance of a node that has the component loaded. */
  void runOn(NodeId node, int from, int count, Consumer<String> progress) {
    String instance = ComponentActor.KEY.name() + "|" + node.value() + "/" + COMPONENT;
    resume(instance);
    if (!heads.containsKey(instance)) {
      load(node);
    }
    for (int task = 0; task < count; task++) {
      run(new TaskId("job-" + (from + task)), node);
      if (task % BATCH == 0) {
        flush();
      }
      if (task % 100_000 == 0) {
        progress.accept("%d of %d tasks".formatted(task, count));
      }
    }
    flush();
  }

  /** A worker that joins, loads the component, is lost and is forgotten. */
  void passThrough(NodeId worker) {
    start(worker, "local", FleetState.WORKER_UID);
    add(FLEET, FleetSupervisor.EVENTS, new FleetEvent.NodeLost(worker, 1));
    add(NodeActor.KEY.name() + "|" + worker.value(), NodeActor.EVENTS, new NodeEvent.Lost(1));
    add(FLEET, FleetSupervisor.EVENTS, new FleetEvent.LossAcknowledged(worker, 1));
    add(FLEET, FleetSupervisor.EVENTS, new FleetEvent.WorkerForgotten(worker));
  }

  /** Each node has one component loaded, and each task leaves the six events of a success. */
  static void write(FleetStore store, int nodes, int tasks, PrintWriter progress) {
    GeneratedFleet fleet = new GeneratedFleet(store);
    for (int node = 0; node < nodes; node++) {
      fleet.start(node(node), "zone-" + node % 4, 1);
    }
    for (int task = 0; task < tasks; task++) {
      if (task % BATCH == 0) {
        fleet.flush();
      }
      if (task % 10_000 == 0) {
        progress.printf("%d of %d tasks%n", task, tasks).flush();
      }
      fleet.run(new TaskId("job-" + task), node(task % nodes));
    }
    fleet.flush();
  }

  static NodeId node(int number) {
    return new NodeId(Digest.of(new byte[] {(byte) number, (byte) (number >> 8)}).hex());
  }

  private void start(NodeId node, String zone, long memberUid) {
    String entity = NodeActor.KEY.name() + "|" + node.value();
    NodeKind kind = NodeKind.RHIZOMORPH;
    add(
        entity,
        NodeActor.EVENTS,
        new NodeEvent.Started(1, "start", kind, zone, new Capacity(2, 1 << 28, 1 << 30)));
    add(entity, NodeActor.EVENTS, new NodeEvent.InstanceListed(COMPONENT));
    add(FLEET, FleetSupervisor.EVENTS, new FleetEvent.NodeJoined(node, 1, kind, memberUid));
    load(node);
  }

  private void load(NodeId node) {
    instance(node, new ComponentEvent.Registered(1));
    instance(node, new ComponentEvent.BundleFound(VERSION, ROOT, 5_000));
    instance(node, new ComponentEvent.LoadStarted(VERSION, 1, ROOT, 1));
    instance(node, new ComponentEvent.SlotActivated(1, 5, 1 << 20));
  }

  private void run(TaskId task, NodeId node) {
    String entity = TASK + task.value();
    Lease lease = new Lease(task, 1, node, COMPONENT, VERSION, 1, 1, 1);
    add(entity, TaskActor.EVENTS, new TaskEvent.Submitted(task, BODY, ROOT, CAUSE));
    add(entity, TaskActor.EVENTS, new TaskEvent.Placed(1, node, 1, List.of()));
    instance(node, new ComponentEvent.LeaseGranted(lease));
    add(entity, TaskActor.EVENTS, new TaskEvent.Running(1, List.of(lease)));
    add(entity, TaskActor.EVENTS, new TaskEvent.Succeeded(1, new byte[0]));
    instance(node, new ComponentEvent.LeaseReleased(lease));
    heads.remove(entity);
  }

  private void instance(NodeId node, ComponentEvent event) {
    add(
        ComponentActor.KEY.name() + "|" + node.value() + "/" + COMPONENT,
        ComponentActor.EVENTS,
        event);
  }

  <E> void add(String entity, EventCodec<E> codec, E event) {
    Audited<String> head = heads.getOrDefault(entity, Audited.empty(entity, ""));
    HybridTime time = HybridTime.next(InstantSource.system().instant(), head.time());
    Envelope sealed = head.seal(codec.encode(event), time, Math.max(1, head.writer()), CAUSE);
    heads.put(entity, Audited.at(sealed, ""));
    unwritten
        .computeIfAbsent(entity, _ -> new ArrayList<>())
        .add(NewEvent.sealed(sealed, new AuditSerializer().manifest(sealed)));
  }

  void flush() {
    List<CompletableFuture<?>> writes = new ArrayList<>();
    unwritten.forEach(
        (entity, events) ->
            writes.add(
                store
                    .events()
                    .append(
                        events, entity.startsWith(TASK) ? Openness.CLOSED : Openness.UNCHANGED)));
    writes.forEach(CompletableFuture::join);
    unwritten.clear();
  }
}
