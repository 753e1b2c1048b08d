package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.node.Drains;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.lifecycle.Bundle;
import io.mycelium.runtime.lifecycle.CachedVersion;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** An instance has a place in the list of its node for as long as anything of it is there. */
class ListedTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final InstanceId ID =
      new InstanceId(new NodeId("c".repeat(NodeId.LENGTH)), new ComponentId("search"));
  private static final Version ONE = Version.parse("1.0.0");
  private static final NodeCommand REGISTER = new NodeCommand.Register(ID.component());
  private static final NodeCommand UNREGISTER = new NodeCommand.Unregister(ID.component());
  private static final Duration LONG = Duration.ofDays(9);

  private final RecordingAgent hands = new RecordingAgent(ID.node());
  private final RecordingEntities entities = new RecordingEntities();
  private final TestProbe<LeaseReply> replies = ACTORS.createTestProbe();
  private final TestProbe<ClusterSharding.ShardCommand> shard = ACTORS.createTestProbe();
  private final EventSourcedBehaviorTestKit<ComponentCommand, Envelope, Audited<ComponentState>>
      entity =
          AuditedKit.run(
              ACTORS,
              ComponentActor.create(
                  ID,
                  () -> new ComponentSettings(LONG, LONG, LONG, LONG, LONG, LONG, LONG, LONG),
                  new ComponentPorts(
                      hands,
                      new FakeReleases(),
                      entities,
                      (lease, reason) -> {},
                      new Drains(),
                      InstantSource.fixed(Instant.EPOCH),
                      () -> 0),
                  shard.getRef()));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  private List<Object> toldWhenAsked() {
    entities.clear();
    entity.runCommand(new ComponentCommand.StillHere());
    return entities.messagesTo(NodeActor.KEY, ID.node().value());
  }

  @Test
  void instance_withABundle_staysListed() {
    entity.runCommand(new ComponentCommand.Registered(1));
    entity.runCommand(
        new AgentReport.InventoryIs(
            List.of(), List.of(new CachedVersion(ONE, FakeReleases.rootOf(ONE), 10))));

    assertThat(toldWhenAsked()).containsExactly(REGISTER);
    assertThat(entity.getState().state().registered()).isTrue();
  }

  /**
   * Another release brought the files, and the node has not read yet that this one has them too.
   */
  @Test
  void instance_whoseNodeDoesNotKnowWhoseABundleIs_keepsItWhileItIsThere() {
    Digest root = FakeReleases.rootOf(ONE);
    entity.runCommand(new ComponentCommand.Registered(1));
    entity.runCommand(
        new AgentReport.InventoryIs(List.of(), List.of(new CachedVersion(ONE, root, 10))));
    entity.restart();
    entity.runCommand(new AgentReport.InventoryIs(List.of(), List.of(), Set.of(root), 0));
    assertThat(phase()).isEqualTo(Bundle.Phase.CACHED);

    entity.restart();
    entity.runCommand(new AgentReport.InventoryIs(List.of(), List.of()));
    assertThat(phase()).isEqualTo(Bundle.Phase.REMOVED);
  }

  private Bundle.Phase phase() {
    return entity.getState().state().bundle(ONE).orElseThrow().phase();
  }

  @Test
  void instance_whoseNodeHasFilesOfIt_registersAndLooksAtThem() {
    entity.runCommand(new ComponentCommand.Stocked());
    assertThat(entities.messagesTo(NodeActor.KEY, ID.node().value())).containsExactly(REGISTER);

    entity.runCommand(new ComponentCommand.Registered(1));
    hands.clear();
    entity.runCommand(new ComponentCommand.Stocked());
    assertThat(hands.orders(AgentCommand.class))
        .hasSize(1)
        .hasOnlyElementsOfType(AgentCommand.Inventory.class);
  }

  @Test
  void instance_withNothing_leavesTheList_andRegistersAtItsNextUse() {
    entity.runCommand(new ComponentCommand.Registered(1));
    entity.runCommand(new AgentReport.InventoryIs(List.of(), List.of()));

    assertThat(toldWhenAsked()).containsExactly(UNREGISTER);
    assertThat(toldWhenAsked()).as("the answer may have been lost").containsExactly(UNREGISTER);
    assertThat(entity.restart().state().state().registered()).isFalse();

    entities.clear();
    entity.runCommand(
        new ComponentCommand.Acquire(
            VersionRange.ANY,
            new LeaseHolder(new TaskId("t"), 1),
            1,
            "",
            Cause.of("ada", "submit"),
            replies.getRef()));
    assertThat(entities.messagesTo(NodeActor.KEY, ID.node().value())).containsExactly(REGISTER);
    entity.runCommand(new ComponentCommand.Registered(2));
    assertThat(entity.getState().state().incarnation()).isEqualTo(2);
  }
}
