package io.mycelium.node.api.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.release.ReleaseLogReply;
import io.mycelium.api.NodeId;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.RevokedNode;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.h2.H2Reader;
import io.mycelium.persistence.h2.server.JournalServer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stolen node has the release log, and writes nothing down that is said against it. */
final class StatementOrdersTest {
  private static final NodeId STOLEN = new NodeId("ab".repeat(32));

  @TempDir private Path directory;
  private final ActorTestKit kit = ActorTestKit.create();
  private final SigningKey root = SigningKey.generate(new SecureRandom());
  private final ReleaseLog log = ReleaseLog.rootedIn(root.publicKeys());
  private final ReleaseLogReply.TreeHead head =
      new ReleaseLogReply.TreeHead(log.head().lastIndex(), log.head().root());
  private final List<NodeId> expelled = new ArrayList<>();
  private final TestProbe<NodeAgent.Command> agent = kit.createTestProbe();
  private boolean isThisNode;
  private Duration moving = Duration.ZERO;

  @SuppressWarnings("NullAway.Init")
  private JournalServer server;

  @SuppressWarnings("NullAway.Init")
  private JournalReader journal;

  @BeforeEach
  void open() {
    server = JournalServer.start(directory.resolve("journal"), 0);
    journal = H2Reader.open(server.connectionFile());
  }

  @AfterEach
  void close() {
    journal.close();
    server.close();
    kit.shutdownTestKit();
  }

  /** The log answers when it has moved away from the stolen node. */
  private final class Hosted implements Entities {
    @Override
    public <M> void tell(EntityTypeKey<M> key, String id, M message) {
      throw new AssertionError("nothing is told without an answer: " + message);
    }

    @Override
    @SuppressWarnings("unchecked")
    public <M, R> CompletionStage<R> ask(
        EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> message, Duration timeout) {
      moving = moving.minus(timeout);
      // The index is one that is known here, so that nobody waits for it.
      return expelled.contains(STOLEN) && moving.isNegative()
          ? CompletableFuture.completedFuture(
              (R) new ReleaseLogReply.Appended(head.lastIndex(), head, true))
          : CompletableFuture.failedFuture(new TimeoutException("silent"));
    }
  }

  private Outcome revoke(SigningKey signer) {
    StatementOrders orders =
        new StatementOrders(
            new EntityClient(new Hosted(), journal),
            new ComponentRegistry(log),
            agent.ref(),
            nodes -> {
              nodes.stream().map(RevokedNode::node).forEach(expelled::add);
              return isThisNode;
            },
            new VersionGate(List::of, () -> NodeNames.NONE));
    return orders.append(
        SignedStatement.sign(
                new ReleaseStatement.RevokeNode(STOLEN, "its disk was stolen"), root.id(), signer)
            .cose(),
        Cause.of("olga", "release"));
  }

  @Test
  void revocation_ofTheNodeThatHasTheLog_isObeyedFirstAndSoGoesThrough() {
    assertThat(revoke(root)).isInstanceOf(Outcome.Done.class);
    assertThat(expelled).containsExactly(STOLEN);
  }

  @Test
  void revocation_duringAHandoffOfTheLog_waitsUntilThatIsAbandoned() {
    moving =
        ConfigFactory.parseResources("mycelium-cluster.conf")
            .getDuration("pekko.cluster.sharding.handoff-timeout")
            .plusSeconds(5);

    assertThat(revoke(root)).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void revocation_thatTheRootHasNotSigned_expelsNobody() {
    assertThat(revoke(SigningKey.generate(new SecureRandom()))).isInstanceOf(Outcome.Refused.class);
    assertThat(expelled).isEmpty();
  }

  @Test
  void revocation_whileTheJournalIsDown_doesNothing() {
    server.close();

    assertThat(revoke(root))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.message()).startsWith("nothing was done"));
    assertThat(expelled).isEmpty();
    server = JournalServer.start(directory.resolve("journal"), 0);
  }

  @Test
  void revocation_ofThisNode_isAnsweredBeforeTheNodeReadsItAndEnds() {
    isThisNode = true;

    assertThat(revoke(root)).isInstanceOf(Outcome.Done.class);

    agent.expectNoMessage(Duration.ofMillis(50));
    agent.expectMessageClass(NodeAgent.Command.ReadReleases.class);
  }
}
