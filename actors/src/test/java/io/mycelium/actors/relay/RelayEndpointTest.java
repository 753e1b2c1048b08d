package io.mycelium.actors.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.agent.peer.PeerEndpoints;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.RoundTrips;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class RelayEndpointTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final NodeId NODE = new NodeId("ab".repeat(32));
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final RelayEndpoint.Request REQUEST =
      new RelayEndpoint.Request(
          "GET /v1/cache", Map.of("a", "b"), Map.of("c", "d"), "ada", "ADMIN");

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  private static ActorRef<RelayEndpoint.Call> endpoint(int status) {
    return ACTORS.spawn(
        RelayEndpoint.create(
            request -> new RelayEndpoint.Answer(status, request.principal()), Runnable::run));
  }

  private static CompletionStage<RelayEndpoint.Answer> call(PeerEndpoints peers) {
    return peers.ask(
        RelayEndpoint.KEY, NODE, replyTo -> new RelayEndpoint.Call(REQUEST, replyTo), LIMIT);
  }

  @Test
  void call_toAnArrivingNode_waitsForItsOwnEndpoint() {
    Map<ActorRef<?>, NodeId> homes = new ConcurrentHashMap<>();
    AtomicInteger misses = new AtomicInteger();
    var _ = endpoint(404);
    PeerEndpoints peers =
        new PeerEndpoints(
            ACTORS.system(),
            actor -> Optional.ofNullable(homes.get(actor)),
            _ -> {
              if (misses.incrementAndGet() == 3) {
                homes.put(endpoint(200), NODE);
              }
              return true;
            });

    assertThat(call(peers)).succeedsWithin(LIMIT).isEqualTo(new RelayEndpoint.Answer(200, "ada"));
  }

  @Test
  void call_toANodeThatDoesNotArrive_fails() {
    AtomicInteger misses = new AtomicInteger();
    PeerEndpoints peers =
        new PeerEndpoints(
            ACTORS.system(), _ -> Optional.empty(), _ -> misses.incrementAndGet() < 3);

    assertThat(call(peers))
        .failsWithin(LIMIT)
        .withThrowableThat()
        .withCauseInstanceOf(NoSuchElementException.class);
  }

  @Test
  void messages_keepTheirForm() {
    ActorRef<RelayEndpoint.Answer> replyTo =
        ACTORS.<RelayEndpoint.Answer>createTestProbe().getRef();
    RoundTrips.verify(
        ACTORS.system(),
        RelayEndpoint.Call.class,
        List.of(new RelayEndpoint.Call(REQUEST, replyTo)));
    RoundTrips.verify(
        ACTORS.system(), RelayEndpoint.Answer.class, List.of(new RelayEndpoint.Answer(200, "{}")));
  }
}
