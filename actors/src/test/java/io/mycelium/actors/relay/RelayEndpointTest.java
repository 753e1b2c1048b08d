package io.mycelium.actors.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.RoundTrips;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class RelayEndpointTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final RelayEndpoint.Request REQUEST =
      new RelayEndpoint.Request(
          "GET /v1/cache", Map.of("a", "b"), Map.of("c", "d"), "ada", "ADMIN");

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void call_reachesOnlyTheWantedEndpoint() {
    List<ActorRef<RelayEndpoint.Call>> endpoints =
        Stream.of(200, 404)
            .map(
                status ->
                    RelayEndpoint.create(
                        is -> new RelayEndpoint.Answer(status, is.principal()), Runnable::run))
            .map(ACTORS::spawn)
            .toList();
    TestProbe<RelayEndpoint.Answer> probe = ACTORS.createTestProbe();
    // An endpoint that answers has registered.
    endpoints.forEach(each -> each.tell(new RelayEndpoint.Call(REQUEST, probe.getRef())));
    probe.receiveSeveralMessages(2);

    assertThat(RelayEndpoint.call(ACTORS.system(), endpoints.getLast()::equals, REQUEST))
        .contains(new RelayEndpoint.Answer(404, "ada"));
    assertThat(RelayEndpoint.call(ACTORS.system(), _ -> false, REQUEST)).isEmpty();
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
