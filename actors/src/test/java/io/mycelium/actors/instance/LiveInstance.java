package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.node.Drains;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.CachedVersion;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.LoadStage;
import io.mycelium.runtime.lifecycle.Slot;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.apache.pekko.persistence.testkit.javadsl.PersistenceTestKit;

/** The entity of an instance that its node knows, with hands that do what a test says. */
final class LiveInstance {
  static final Duration DRAIN = Duration.ofMinutes(10);
  static final Duration GRACE = Duration.ofSeconds(30);
  static final Duration RETRY_MAX = Duration.ofMinutes(5);

  static final Duration LONG = Duration.ofDays(9);
  private static final InstanceId ID =
      new InstanceId(new NodeId("c".repeat(NodeId.LENGTH)), new ComponentId("search"));

  final RecordingAgent hands = new RecordingAgent(ID.node());
  final FakeReleases releases = new FakeReleases();
  final List<String> lost = new CopyOnWriteArrayList<>();

  private final AtomicLong nanos = new AtomicLong();
  final TestProbe<LeaseReply> replies;
  final TestProbe<RunnerCommand> runner;
  private final EventSourcedBehaviorTestKit<ComponentCommand, Envelope, Audited<ComponentState>>
      entity;

  LiveInstance(ActorTestKit actors) {
    replies = actors.createTestProbe();
    runner = actors.createTestProbe();
    TestProbe<ClusterSharding.ShardCommand> shard = actors.createTestProbe();
    entity =
        AuditedKit.run(
            actors,
            ComponentActor.create(
                ID,
                () ->
                    new ComponentSettings(
                        LONG,
                        GRACE,
                        Duration.ofDays(1),
                        DRAIN.plusDays(1),
                        LONG,
                        Duration.ofSeconds(1),
                        RETRY_MAX,
                        LONG),
                new ComponentPorts(
                    hands,
                    releases,
                    new RecordingEntities(),
                    (lease, reason) -> lost.add(lease.task() + ": " + reason),
                    new Drains(),
                    () -> Instant.ofEpochMilli(nanos.get() / 1_000_000),
                    nanos::get),
                shard.getRef()));
    entity.clear();
    tell(new ComponentCommand.Registered(1));
    tell(new AgentReport.InventoryIs(List.of(), List.of()));
  }

  void publish(String version) {
    releases.publish(ID.component(), Version.parse(version));
  }

  void tell(ComponentCommand command) {
    entity.runCommand(command);
  }

  /** The type and the causing task of each event that a command stores. */
  List<String> causes(ComponentCommand command) {
    return entity.runCommand(command).events().stream()
        .map(envelope -> envelope.payload().type() + " " + envelope.cause().task())
        .toList();
  }

  void acquire(String task, long attempt) {
    acquire(task, attempt, "");
  }

  void acquire(String task, long attempt, String suspicion) {
    tell(request(task, attempt, suspicion));
  }

  ComponentCommand request(String task, long attempt, String suspicion) {
    return new ComponentCommand.Acquire(
        VersionRange.ANY,
        new LeaseHolder(new TaskId(task), attempt),
        hands.incarnation(),
        suspicion,
        Cause.of("ada", "submit"),
        replies.getRef());
  }

  PersistenceTestKit journal() {
    return entity.persistenceTestKit();
  }

  void release(Lease lease) {
    tell(new ComponentCommand.Release(lease, Cause.of("ada", "submit")));
  }

  /** The generation that was ordered last has been fetched and works. */
  void works() {
    Slot slot = last();
    Digest root = slot.root();
    tell(
        new AgentReport.Cached(
            slot.generation(),
            new BundleEvidence(
                root, root, new KeyId("e".repeat(64)), "allowed", List.of(), 10, 5, 0, 0)));
    loaded();
  }

  /** The generation that was ordered last works; its bundle was on the disk. */
  void loaded() {
    tell(new AgentReport.Loaded(last().generation(), runner.getRef(), 7, 1_000));
  }

  /** The generation that was ordered last does not work. */
  void fails(LoadStage stage, String reason) {
    tell(new AgentReport.LoadFailed(last().generation(), stage, reason, false));
  }

  /** Nobody has used the slot for long enough, and nothing of it is left. */
  void leaves() {
    sweepAfter(GRACE);
    tell(new AgentReport.Unloaded(last().generation(), 1, 1, 1));
  }

  /** A version that works for a task, which ends; then the slot leaves. */
  void usedOnce(String version) {
    publish(version);
    acquire("for-" + version, 1);
    works();
    release(granted());
    leaves();
  }

  /** What the entity stores next does not get into the journal, so it recovers. */
  void cannotStore() {
    entity.persistenceTestKit().failNextPersisted();
  }

  void passes(Duration time) {
    nanos.addAndGet(time.toNanos());
  }

  void sweepAfter(Duration time) {
    tell(new ComponentCommand.Sweep());
    passes(time);
    tell(new ComponentCommand.Sweep());
  }

  void restart() {
    entity.restart();
  }

  /** The entity starts anew; its slots work on, and the disk has the bundles of these versions. */
  void restartsWith(String... versions) {
    entity.restart();
    tell(
        new AgentReport.InventoryIs(
            state().slots().stream()
                .filter(slot -> slot.phase() == Slot.Phase.ACTIVE)
                .map(
                    slot ->
                        new AgentReport.LoadedSlot(
                            slot.generation(), slot.version(), runner.getRef(), 1_000))
                .toList(),
            Arrays.stream(versions)
                .map(Version::parse)
                .map(is -> new CachedVersion(is, FakeReleases.rootOf(is), 10))
                .toList()));
  }

  ComponentState state() {
    return entity.getState().state();
  }

  /** The slot that was ordered last. */
  Slot last() {
    return state().slots().getLast();
  }

  Lease granted() {
    LeaseReply reply = answer();
    assertThat(reply).isInstanceOf(LeaseReply.Granted.class);
    return ((LeaseReply.Granted) reply).lease();
  }

  LeaseReply.Refused refused() {
    LeaseReply reply = answer();
    assertThat(reply).isInstanceOf(LeaseReply.Refused.class);
    return (LeaseReply.Refused) reply;
  }

  private LeaseReply answer() {
    LeaseReply reply = replies.receiveMessage();
    while (reply instanceof LeaseReply.Preparing) {
      reply = replies.receiveMessage();
    }
    return reply;
  }
}
