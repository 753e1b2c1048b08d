package io.mycelium.audit.replay;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.fleet.FleetEvent;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.actors.instance.ComponentEvent;
import io.mycelium.actors.instance.Lease;
import io.mycelium.actors.instance.SourceBytes;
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
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An event log in memory that a test writes event by event, as the entities would. */
final class WrittenLog implements JournalReader {
  static final Instant START = Instant.parse("2026-03-01T14:00:00Z");
  static final NodeId NODE = new NodeId("ab".repeat(32));
  static final Version VERSION = Version.parse("1.0.0");
  static final long BUNDLE_BYTES = 5_000;
  static final long MEMORY_BYTES = 1 << 20;

  private static final Digest ROOT = Digest.of(new byte[0]);
  private static final Cause BY_NODE = Cause.of("node:" + NODE, "report");
  private static final ReleaseLog RELEASES =
      ReleaseLog.rootedIn(SigningKey.generate(new SecureRandom()).publicKeys());

  private final List<StoredRow> feed = new ArrayList<>();
  private final NavigableMap<String, List<StoredRow>> entities = new TreeMap<>();
  private final Map<String, Audited<String>> heads = new HashMap<>();
  private final Map<String, Long> generations = new HashMap<>();
  private Instant now = START;
  private long read;

  WrittenLog() {
    NodeKind kind = NodeKind.RHIZOMORPH;
    node(new NodeEvent.Started(1, "start", kind, "local", new Capacity(1, 0, 0)));
    fleet(new FleetEvent.NodeJoined(NODE, 1, kind, 1));
  }

  static Instant second(long second) {
    return START.plusSeconds(second);
  }

  Map<String, Object> ask(AuditQuery query) {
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

  /** The number of rows that were read since the last call. */
  long rowsRead() {
    long rows = read;
    read = 0;
    return rows;
  }

  private List<StoredRow> counted(List<StoredRow> rows) {
    read += rows.size();
    return rows;
  }

  /** Later events happen at this second. */
  void at(long second) {
    now = second(second);
  }

  void fleet(FleetEvent event) {
    write(Kind.FLEET, FleetSupervisor.ID, BY_NODE, event);
  }

  void node(NodeEvent event) {
    write(Kind.NODE, NODE.value(), BY_NODE, event);
  }

  void task(String id, TaskEvent event) {
    write(Kind.TASK, id, cause(id), event);
  }

  void instance(String component, ComponentEvent event) {
    write(Kind.INSTANCE, NODE + "/" + component, BY_NODE, event);
  }

  void resident(String name, String principal, ResidentEvent event) {
    write(Kind.of(ResidentActor.TYPE), name, Cause.of(principal, "test"), event);
  }

  void submit(String id, String component) {
    Work work =
        new Work(
            "count",
            new byte[0],
            Work.Requirements.NONE,
            new Work.OnCutOff.Stop(),
            Duration.ofHours(1));
    NetworkTask body =
        new NetworkTask.RunComponent(new ComponentId(component), VersionRange.ANY, work);
    task(id, new TaskEvent.Submitted(new TaskId(id), body, ROOT, cause(id)));
    task(id, new TaskEvent.Placed(1, NODE, 1, List.of()));
  }

  void download(String component, String task) {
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
            new AgentReport.BundleEvidence(
                ROOT, ROOT, key, "allowed", sources, BUNDLE_BYTES, 1, 1, 0)));
  }

  /** The report of the load names no task, as in a log of 0.1.0. */
  void load(String component, String task) {
    long generation = generations.merge(component, 1L, Long::sum);
    String id = NODE + "/" + component;
    write(
        Kind.INSTANCE,
        id,
        cause(task),
        new ComponentEvent.LoadStarted(VERSION, generation, ROOT, 1));
    instance(component, new ComponentEvent.SlotActivated(generation, 5, MEMORY_BYTES));
  }

  Lease grant(String component, String task) {
    long generation = generations.getOrDefault(component, 0L);
    Lease lease =
        new Lease(new TaskId(task), 1, NODE, new ComponentId(component), VERSION, generation, 1, 1);
    instance(component, new ComponentEvent.LeaseGranted(lease));
    return lease;
  }

  void use(String component, String task) {
    instance(component, new ComponentEvent.LeaseReleased(grant(component, task)));
  }

  void unload(String component, String reason) {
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

  /** Drops one event of an entity, as somebody who changes the store would. */
  void drop(String persistenceId, long sequenceNr) {
    Objects.requireNonNull(entities.get(persistenceId))
        .removeIf(row -> row.sequenceNr() == sequenceNr);
  }

  private static Cause cause(String task) {
    return new Cause("alice", "submit", new TaskId(task), "");
  }

  private <E> void write(Kind<E, ?> kind, String name, Cause cause, E event) {
    String id = kind.prefix() + name;
    Audited<String> head = heads.getOrDefault(id, Audited.empty(id, ""));
    HybridTime time = new HybridTime(now.toEpochMilli(), feed.size());
    Envelope sealed = head.seal(kind.events().encode(event), time, 1, cause);
    heads.put(id, new Audited<>(id, "", sealed.sequenceNr(), sealed.digest(), 1, time));
    StoredRow row =
        new StoredRow(
            feed.size() + 1L,
            id,
            sealed.sequenceNr(),
            AuditSerializer.ID,
            "",
            sealed.previous().bytes(),
            sealed.digest().bytes(),
            sealed.encoded());
    feed.add(row);
    entities.computeIfAbsent(id, _ -> new ArrayList<>()).add(row);
  }

  @Override
  public List<StoredRow> events(String persistenceId, long from, long to, int limit) {
    return counted(
        entities.getOrDefault(persistenceId, List.of()).stream()
            .filter(row -> row.sequenceNr() >= from && row.sequenceNr() <= to)
            .limit(limit)
            .toList());
  }

  @Override
  public List<StoredRow> eventsAfter(long ordering, String idPrefix, int limit) {
    return counted(
        feed.subList((int) Math.min(ordering, feed.size()), feed.size()).stream()
            .filter(row -> row.persistenceId().startsWith(idPrefix))
            .limit(limit)
            .toList());
  }

  @Override
  public List<String> persistenceIds(String prefix, String after, int limit) {
    return entities.tailMap(after, false).keySet().stream()
        .filter(id -> id.startsWith(prefix))
        .limit(limit)
        .toList();
  }

  @Override
  public List<String> openIds(String prefix, String after, int limit) {
    throw new UnsupportedOperationException("an audit does not ask for open entities");
  }

  @Override
  public Optional<Stub> stub(String persistenceId) {
    return Optional.empty();
  }

  @Override
  public List<Stub> stubs(String prefix, String after, int limit) {
    return List.of();
  }

  @Override
  public void check() {}

  @Override
  public long nanos() {
    return 0;
  }

  @Override
  public void close() {}
}
