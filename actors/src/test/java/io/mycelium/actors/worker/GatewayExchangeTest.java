package io.mycelium.actors.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.capability.CapabilityBoard;
import io.mycelium.actors.capability.NodeDisk;
import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.RoundTrips;
import io.mycelium.actors.fleet.Membership.ClusterMember;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.Cards;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.worker.WorkerBoard.Presence;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class GatewayExchangeTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final NodeOffer OFFER =
      new NodeOffer(List.of("disk=ssd"), 2_000, 0, new NodeDisk(3, 4, 1), 5);
  private static final Duration LEASE = Duration.ofSeconds(13);

  private final CardSigner worker = Cards.newNode();
  private final AtomicLong nanos = new AtomicLong();

  private final class Member implements GatewayExchange.Sessions {
    private final WorkerBoard board = new WorkerBoard();
    private final CapabilityBoard capabilities = new CapabilityBoard();
    private final List<byte[]> delivered = new CopyOnWriteArrayList<>();
    private final List<NodeId> checked = new CopyOnWriteArrayList<>();
    private final ClusterMember self = new ClusterMember(Cards.newNode().node(), 1);
    private final ActorRef<Object> exchange =
        ACTORS.spawn(
            GatewayExchange.create(
                new GatewayExchange.Ports(
                    self,
                    () -> Set.of(self),
                    board,
                    capabilities,
                    new LeaseGrants(LEASE),
                    this,
                    (_, _) -> {},
                    nanos::get)));

    void report(long session, long revision, boolean open) {
      NodeCard card = Cards.card(worker, 1, revision, 0);
      exchange.tell(new GatewayExchange.Changed(card, reportOf(card, session, revision, open)));
    }

    void awaitWorker(long session, Presence presence) {
      await()
          .until(
              () ->
                  board
                      .find(worker.node())
                      .filter(is -> is.session() == session && is.presence() == presence)
                      .isPresent());
    }

    @Override
    public void deliver(GatewayMessage.Deliver message) {
      delivered.add(message.frame());
    }

    @Override
    public void relay(GatewayMessage.Relay message) {}

    @Override
    public void checkStanding(NodeId node) {
      checked.add(node);
    }
  }

  private static GatewayMessage.Report reportOf(
      NodeCard card, long session, long revision, boolean open) {
    return new GatewayMessage.Report(
        card.signed(),
        session,
        revision,
        "0.2.0",
        List.of(new Capability("qemu", "")),
        OFFER,
        open);
  }

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void worker_thatChangesGateways_isFollowedByEveryMember_untilItIsGone() {
    Member first = new Member();
    first.report(1, 1, true);
    Member second = new Member();
    second.awaitWorker(1, Presence.CONNECTED);
    assertThat(second.capabilities.offerOf(worker.node())).contains(OFFER);

    second.report(2, 1, true);
    first.awaitWorker(2, Presence.CONNECTED);
    first.report(1, 2, false);
    first.board.connected(worker.node()).orElseThrow().deliver(new byte[] {7});
    await().until(() -> second.delivered.size() == 1);
    assertThat(first.delivered).isEmpty();

    first.exchange.tell(new GatewayExchange.Announce(worker.node()));
    List<NodeId> withRepeats = Collections.nCopies(4, worker.node());
    await().until(() -> second.checked.equals(withRepeats));
    await().until(() -> first.checked.equals(withRepeats));

    ACTORS.stop(second.exchange);
    first.awaitWorker(2, Presence.SILENT);
    nanos.addAndGet(LEASE.multipliedBy(2).toNanos());
    first.awaitWorker(2, Presence.GONE);
  }

  @Test
  void messages_keepTheirForm() {
    ActorRef<GatewayMessage> gateway = ACTORS.<GatewayMessage>createTestProbe().ref();
    NodeId node = worker.node();
    NodeId fixed = new NodeId("1".repeat(64));
    RelayEndpoint.Request request =
        new RelayEndpoint.Request("GET /v1/cache", Map.of(), Map.of(), "ada", "ADMIN");
    RoundTrips.verify(
        ACTORS.system(),
        GatewayMessage.class,
        List.of(
            new GatewayMessage.Sessions(
                gateway, List.of(reportOf(Cards.card(worker, 1, 1, 0), 1, 1, true))),
            new GatewayMessage.Deliver(node, 1, 2, new byte[] {3}),
            new GatewayMessage.Relay(
                node,
                new RelayEndpoint.Call(
                    request, ACTORS.<RelayEndpoint.Answer>createTestProbe().ref())),
            new GatewayMessage.StandingChanged(node),
            new GatewayMessage.AskSilent(4, Map.of(fixed, 1L), gateway),
            new GatewayMessage.Silent(4, new ClusterMember(node, 5), Set.of(fixed))));
  }
}
