package io.mycelium.actors.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.Golden;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.event.RoundTrips;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.ShardedInstances;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NodeActorTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final NodeId NODE = new NodeId("b".repeat(NodeId.LENGTH));
  private static final ComponentId SEARCH = new ComponentId("search");
  private static final Capacity CAPACITY = new Capacity(2, 1 << 20, 1 << 30);
  private static final Cause CAUSE = Cause.of("supervisor", "decide");

  private final Drains drains = new Drains();
  private final RecordingEntities entities = new RecordingEntities();
  private final EventSourcedBehaviorTestKit<NodeCommand, Envelope, Audited<NodeState>> node =
      AuditedKit.run(
          ACTORS,
          NodeActor.create(
              NODE,
              new ShardedInstances(NODE, entities),
              drains,
              () -> {},
              InstantSource.fixed(Instant.EPOCH)));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void clear() {
    node.clear();
  }

  private NodeReply start(String process) {
    return node.<NodeReply>runCommand(
            replyTo -> new NodeCommand.Start(process, NodeKind.RHIZOMORPH, "", CAPACITY, replyTo))
        .reply();
  }

  private NodeReply change(NodeKind kind, long term) {
    return node.<NodeReply>runCommand(
            replyTo -> new NodeCommand.ChangeKind(kind, term, CAUSE, replyTo))
        .reply();
  }

  private NodeReply drain(boolean drained) {
    return node.<NodeReply>runCommand(
            replyTo -> new NodeCommand.SetDrained(drained, CAUSE, replyTo))
        .reply();
  }

  private List<Object> toldSearch() {
    return entities.messagesTo(ComponentActor.KEY, NODE + "/" + SEARCH);
  }

  private static NodeReply started(long incarnation) {
    return new NodeReply.Started(incarnation, NodeKind.RHIZOMORPH, 0, false);
  }

  @Test
  void standing_isAnnouncedAfterEachChange_andAtTheEntitysEnd_butNotForAQuestion() {
    TestProbe<String> heard = ACTORS.createTestProbe();
    TestProbe<NodeReply> replies = ACTORS.createTestProbe();
    TestProbe<NodeDescription> answers = ACTORS.createTestProbe();
    NodeId worker = new NodeId("c".repeat(NodeId.LENGTH));
    var entity =
        ACTORS.spawn(
            NodeActor.create(
                worker,
                new ShardedInstances(worker, entities),
                drains,
                () -> heard.ref().tell("changed"),
                InstantSource.fixed(Instant.EPOCH)));

    for (NodeCommand command :
        List.of(
            new NodeCommand.Start("p", NodeKind.RHIZOMORPH, "", CAPACITY, replies.ref()),
            new NodeCommand.SetDrained(true, CAUSE, replies.ref()),
            new NodeCommand.Lost(1, CAUSE),
            new NodeCommand.Stop())) {
      entity.tell(new NodeCommand.Describe(answers.ref()));
      answers.receiveMessage();
      heard.expectNoMessage();
      entity.tell(command);
      heard.expectMessage("changed");
    }
  }

  @Test
  void start_ofTheSameProcess_keepsItsIncarnation() {
    assertThat(start("p1")).isEqualTo(started(1));
    assertThat(start("p1")).isEqualTo(started(1));
    assertThat(start("p2")).isEqualTo(started(2));
    node.restart();
    assertThat(start("p2")).isEqualTo(started(2));
  }

  @Test
  void start_afterALoss_isANewIncarnationEvenOfTheSameProcess() {
    start("p1");
    node.runCommand(new NodeCommand.Lost(1, CAUSE));

    assertThat(start("p1")).isEqualTo(started(2));
  }

  @Test
  void loss_isToldToInstancesEachTimeAndStoredOnce() {
    start("p1");
    node.runCommand(new NodeCommand.Register(SEARCH));
    assertThat(toldSearch()).containsExactly(new ComponentCommand.Registered(1));
    entities.clear();

    assertThat(node.runCommand(new NodeCommand.Lost(1, CAUSE)).events()).hasSize(1);
    assertThat(node.runCommand(new NodeCommand.Lost(1, CAUSE)).events()).isEmpty();
    node.restart();

    assertThat(toldSearch()).hasSize(3).containsOnly((Object) new ComponentCommand.Lost(1));
  }

  @Test
  void loss_ofAnOlderStart_isRecordedOnceAndChangesNothing() {
    start("p1");
    node.runCommand(new NodeCommand.Register(SEARCH));
    start("p2");
    entities.clear();

    assertThat(node.runCommand(new NodeCommand.Lost(1, CAUSE)).events()).hasSize(1);
    var again = node.runCommand(new NodeCommand.Lost(1, CAUSE));

    assertThat(again.events()).isEmpty();
    assertThat(again.state().state().lost()).isFalse();
    assertThat(toldSearch()).isEmpty();
  }

  @Test
  void kind_ofADedicatedSclerotium_outlivesARestart() {
    start("p1");
    change(NodeKind.DEDICATED_SCLEROTIUM, 1);

    assertThat(start("p2"))
        .isEqualTo(new NodeReply.Started(2, NodeKind.DEDICATED_SCLEROTIUM, 1, false));
  }

  @Test
  void kind_underAnOlderTerm_isRefusedAndRecorded() {
    start("p1");
    assertThat(change(NodeKind.DYNAMIC_SCLEROTIUM, 4)).isEqualTo(new NodeReply.Accepted());
    assertThat(change(NodeKind.RHIZOMORPH, 3))
        .isEqualTo(new NodeReply.Refused("term 3 is older than 4"));
    assertThat(change(NodeKind.RHIZOMORPH, 4)).isInstanceOf(NodeReply.Refused.class);
    assertThat(change(NodeKind.DYNAMIC_SCLEROTIUM, 4)).isEqualTo(new NodeReply.Accepted());

    NodeState state = node.restart().state().state();
    assertThat(state.kind()).isEqualTo(NodeKind.DYNAMIC_SCLEROTIUM);
    assertThat(state.refused())
        .containsExactly(new NodeEvent.StaleRefused("change-kind", "term", 3, 4));
  }

  @Test
  void drain_isSaidInItsProcess_whenItIsAnsweredAndAfterEachRecovery() {
    start("p1");
    assertThat(drains.holds(NODE)).isFalse();
    assertThat(drain(true)).isEqualTo(new NodeReply.Accepted());
    assertThat(drains.holds(NODE)).isTrue();
    drains.set(NODE, false);

    node.restart();

    assertThat(drains.holds(NODE)).isTrue();
    drain(false);
    assertThat(drains.holds(NODE)).isFalse();
  }

  @Test
  void drain_whileTheEntityCannotRecover_isForgottenInItsProcess() {
    start("p1");
    drain(true);
    TestProbe<NodeReply> replies = ACTORS.createTestProbe();
    Drains ofProcess = new Drains();
    var entity =
        ACTORS.spawn(
            NodeActor.create(
                NODE,
                new ShardedInstances(NODE, entities),
                ofProcess,
                () -> {},
                InstantSource.fixed(Instant.EPOCH)));
    replies.awaitAssert(() -> assertThat(ofProcess.holds(NODE)).isTrue());
    try {
      node.persistenceTestKit().failNextNOps(Integer.MAX_VALUE);

      entity.tell(new NodeCommand.SetDrained(false, CAUSE, replies.ref()));

      replies.awaitAssert(() -> assertThat(ofProcess.holds(NODE)).isFalse());
    } finally {
      ACTORS.stop(entity);
      node.persistenceTestKit().resetPolicy();
    }
    assertThat(node.restart().state().state().drained()).isTrue();
  }

  @Test
  void registration_beforeTheFirstStart_isRefused() {
    node.runCommand(new NodeCommand.Register(SEARCH));

    assertThat(toldSearch())
        .containsExactly(new ComponentCommand.RegistrationRefused("its node has never started"));
  }

  @Test
  void list_thatHasGrownLong_losesThoseThatHaveNothingOnTheNode() {
    start("p1");
    for (int i = 0; i < NodeState.REMEMBERED_INSTANCES; i++) {
      node.runCommand(new NodeCommand.Register(new ComponentId("c" + i)));
    }
    assertThat(entities.messages(ComponentCommand.StillHere.class)).isEmpty();
    node.runCommand(new NodeCommand.Register(SEARCH));
    node.runCommand(new NodeCommand.Register(new ComponentId("another")));
    assertThat(entities.messages(ComponentCommand.StillHere.class))
        .hasSize(NodeDecisions.ASKED_AT_ONCE);

    node.runCommand(new NodeCommand.Unregister(SEARCH));

    assertThat(node.getState().state().instances())
        .hasSize(NodeState.REMEMBERED_INSTANCES + 1)
        .doesNotContain(SEARCH);
    assertThat(toldSearch())
        .as("it may have registered again meanwhile")
        .endsWith(new ComponentCommand.StillHere());
    assertThat(node.runCommand(new NodeCommand.Unregister(SEARCH)).events()).isEmpty();
  }

  @Test
  void questions_goRound() {
    NodeState state = NodeState.EMPTY;
    for (int i = 0; i < 300; i++) {
      state = state.after(new NodeEvent.InstanceListed(new ComponentId("c" + i)));
    }
    Set<ComponentId> asked = new HashSet<>();
    for (long turn = 0; turn < 19; turn++) {
      asked.addAll(NodeDecisions.askable(state, turn));
    }
    assertThat(asked).hasSize(300);
  }

  @Test
  void stopping_isRememberedOverLaterStarts_butNotForAStartThatWasLost() {
    start("p1");
    node.<NodeReply>runCommand(replyTo -> new NodeCommand.Stopping(1, replyTo));
    start("p2");
    node.runCommand(new NodeCommand.Lost(2, CAUSE));
    node.<NodeReply>runCommand(replyTo -> new NodeCommand.Stopping(2, replyTo));

    assertThat(node.restart().state().state().stopped()).containsExactly(1L);
  }

  @Test
  void events_areReadAsTheyWereStored() {
    Golden.verify(
        NodeEvent.class,
        NodeActor.EVENTS,
        List.of(
            new NodeEvent.Started(3, "p3", NodeKind.DEDICATED_SCLEROTIUM, "z1", CAPACITY),
            new NodeEvent.InstanceListed(SEARCH),
            new NodeEvent.InstanceUnlisted(SEARCH),
            new NodeEvent.CapacityChanged(CAPACITY),
            new NodeEvent.Drained(),
            new NodeEvent.Resumed(),
            new NodeEvent.KindChanged(NodeKind.DYNAMIC_SCLEROTIUM, 7),
            new NodeEvent.Stopping(3),
            new NodeEvent.Lost(3),
            new NodeEvent.StaleRefused("lost", "incarnation", 1, 3)));
  }

  @Test
  void messages_crossTheWire() {
    TestProbe<NodeReply> reply = ACTORS.createTestProbe();
    TestProbe<NodeDescription> description = ACTORS.createTestProbe();
    RoundTrips.verify(
        ACTORS.system(),
        NodeCommand.class,
        List.of(
            new NodeCommand.Start("p", NodeKind.RHIZOMORPH, "z", CAPACITY, reply.getRef()),
            new NodeCommand.Register(SEARCH),
            new NodeCommand.Unregister(SEARCH),
            new NodeCommand.ChangeCapacity(1, CAPACITY),
            new NodeCommand.SetDrained(true, CAUSE, reply.getRef()),
            new NodeCommand.ChangeKind(NodeKind.RHIZOMORPH, 1, CAUSE, reply.getRef()),
            new NodeCommand.Stopping(1, reply.getRef()),
            new NodeCommand.Lost(1, CAUSE),
            new NodeCommand.Describe(description.getRef()),
            new NodeCommand.Stop()));
    RoundTrips.verify(
        ACTORS.system(),
        NodeReply.class,
        List.of(started(1), new NodeReply.Accepted(), new NodeReply.Refused("no")));
    RoundTrips.verify(
        ACTORS.system(),
        NodeDescription.class,
        List.of(new NodeDescription(NODE, NodeState.EMPTY)));
  }
}
