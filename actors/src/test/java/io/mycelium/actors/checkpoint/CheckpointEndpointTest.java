package io.mycelium.actors.checkpoint;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.RoundTrips;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

final class CheckpointEndpointTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void messages_onTheWire_keepTheirStoredForm() {
    var reply = ACTORS.createTestProbe(CheckpointEndpoint.Held.class);
    RoundTrips.verify(
        ACTORS.system(),
        CheckpointEndpoint.Ask.class,
        List.of(new CheckpointEndpoint.Ask(reply.getRef())));
    RoundTrips.verify(
        ACTORS.system(),
        CheckpointEndpoint.Held.class,
        List.of(new CheckpointEndpoint.Held(new byte[] {1})));
  }
}
