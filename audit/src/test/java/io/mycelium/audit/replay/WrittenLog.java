package io.mycelium.audit.replay;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.fleet.FleetEvent;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.node.Capacity;
import io.mycelium.actors.node.NodeEvent;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.actors.resident.ResidentEvent;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.persistence.MemoryJournal;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.SourceBytes;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An event log in memory that a test writes event by event, as the entities would. */
public final class WrittenLog extends MemoryJournal {
  static final Instant START = Instant.parse("2026-03-01T14:00:00Z");
  public static final NodeId NODE = new NodeId("ab".repeat(32));
  static final Version VERSION = Version.parse("1.0.0");
  static final long BUNDLE_BYTES = 5_000;
  static final long MEMORY_BYTES = 1 << 20;

  private static final Digest ROOT = Digest.of(new byte[0]);
  private static final Cause BY_NODE = Cause.of("node:" + NODE, "report");
  private static final ReleaseLog RELEASES =
      ReleaseLog.rootedIn(SigningKey.generate(new SecureRandom()).publicKeys());

  private final Map<String, Long> generations = new HashMap<>();
  private Instant now = START;

  public WrittenLog() {
    NodeKind kind = NodeKind.RHIZOMORPH;
    node(new NodeEvent.Started(1, "start", kind, "local", new Capacity(1, 0, 0)));
    fleet(new FleetEvent.NodeJoined(NODE, 1, kind, 1));
  }

  public static Instant second(long second) {
    return START.plusSeconds(second);
  }

  public Map<String, Object> ask(AuditQuery query) {
    return ask(query, null);
  }

  Map<String, Object> ask(AuditQuery query, @Nullable ReplayPoints points) {
    return new JournalAudit(this, () -> RELEASES, points).answer(query, _ -> {});
  }

  /** The answer of a node whose clock shows this time. */
  Map<String, Object> askAt(Instant clock, AuditQuery query) {
    JournalAudit.Beside beside =
        new JournalAudit.Beside(
            Sboms.NONE,
            _ -> Optional.empty(),
            JournalAudit.Beside.NONE.files(),
            InstantSource.fixed(clock));
    return new JournalAudit(this, () -> RELEASES, null, beside).answer(query, _ -> {});
  }

  /** Later events happen at this second. */
  public void at(long second) {
    now = second(second);
  }

  public void fleet(FleetEvent event) {
    write(Kind.FLEET, FleetSupervisor.ID, BY_NODE, event);
  }

  public void node(NodeEvent event) {
    write(Kind.NODE, NODE.value(), BY_NODE, event);
  }

  public void task(String id, TaskEvent event) {
    write(Kind.TASK, id, cause(id), event);
  }

  public void instance(String component, ComponentEvent event) {
    write(Kind.INSTANCE, NODE + "/" + component, BY_NODE, event);
  }

  void resident(String name, String principal, ResidentEvent event) {
    write(Kind.of(ResidentActor.TYPE), name, Cause.of(principal, "test"), event);
  }

  public void submit(String id, String component) {
    submit(id, component, cause(id));
  }

  void submit(String id, String component, Cause cause) {
    Work work =
        new Work(
            "count",
            new byte[0],
            Work.Requirements.NONE,
            new Work.OnCutOff.Stop(),
            Duration.ofHours(1));
    NetworkTask body =
        new NetworkTask.RunComponent(new ComponentId(component), VersionRange.ANY, work);
    write(Kind.TASK, id, cause, new TaskEvent.Submitted(new TaskId(id), body, ROOT, cause));
    task(id, new TaskEvent.Placed(1, NODE, 1, List.of()));
  }

  public void download(String component, String task) {
    if (generations.putIfAbsent(component, 0L) == null) {
      node(new NodeEvent.InstanceListed(new ComponentId(component)));
      instance(component, new ComponentEvent.Registered(1));
    }
    String id = NODE + "/" + component;
    write(Kind.INSTANCE, id, cause(task), new ComponentEvent.DiscoveryStarted(VERSION, ROOT, 1));
    List<SourceBytes> sources =
        List.of(new SourceBytes("mirror", SourceKind.TRUSTED, BUNDLE_BYTES));
    KeyId key = new KeyId("cd".repeat(32));
    instance(
        component,
        new ComponentEvent.BundleCached(
            VERSION,
            new BundleEvidence(ROOT, ROOT, key, "allowed", sources, BUNDLE_BYTES, 1, 1, 0)));
  }

  /** The report of the load names no task, as in a log of 0.1.0. */
  public void load(String component, String task) {
    long generation = generations.merge(component, 1L, Long::sum);
    String id = NODE + "/" + component;
    write(
        Kind.INSTANCE,
        id,
        cause(task),
        new ComponentEvent.LoadStarted(VERSION, generation, ROOT, 1));
    instance(component, new ComponentEvent.SlotActivated(generation, 5, MEMORY_BYTES));
  }

  public Lease grant(String component, String task) {
    return grant(component, new LeaseHolder(new TaskId(task), 1));
  }

  Lease grant(String component, LeaseHolder holder) {
    long generation = generations.getOrDefault(component, 0L);
    Lease lease =
        new Lease(
            holder.task(),
            holder.attempt(),
            NODE,
            new ComponentId(component),
            VERSION,
            generation,
            1,
            1);
    instance(component, new ComponentEvent.LeaseGranted(lease));
    return lease;
  }

  public void use(String component, String task) {
    instance(component, new ComponentEvent.LeaseReleased(grant(component, task)));
  }

  public void unload(String component, String reason) {
    long generation = generations.getOrDefault(component, 0L);
    instance(component, new ComponentEvent.DrainStarted(generation, reason));
    instance(component, new ComponentEvent.UnloadStarted(generation, reason));
    instance(component, new ComponentEvent.SlotUnloaded(generation, 1, MEMORY_BYTES, 1));
    instance(component, new ComponentEvent.RemovalScheduled(VERSION, ROOT));
  }

  void expire(String component) {
    String why = "unused, and its publisher's retention time has expired";
    instance(component, new ComponentEvent.BundleRemoved(VERSION, ROOT, BUNDLE_BYTES, why));
  }

  private static Cause cause(String task) {
    return new Cause("alice", "submit", new TaskId(task), "");
  }

  private <E> void write(Kind<E, ?> kind, String name, Cause cause, E event) {
    append(kind.prefix() + name, now, cause, kind.events().encode(event));
  }

  @Override
  public List<String> openIds(String prefix, String after, int limit) {
    throw new UnsupportedOperationException("an audit does not ask for open entities");
  }
}
