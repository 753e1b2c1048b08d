package io.mycelium.actors.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.SigningKey;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class PreloaderTest {
  private static final ReleaseLog EMPTY_LOG =
      ReleaseLog.rootedIn(SigningKey.generate(new SecureRandom()).publicKeys());

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicBoolean wasRead = new AtomicBoolean();
  private final Preloader preloader =
      new Preloader(
          new FleetPorts(
              new RecordingEntities(),
              _ -> {
                throw new AssertionError("no member is asked for");
              },
              InstantSource.fixed(Instant.EPOCH),
              nanos::get,
              FleetPorts.Pace.DEFAULTS,
              new FleetPorts.RolePorts(
                  RoleFleet.SETTINGS, () -> EMPTY_LOG, () -> EMPTY_LOG, wasRead::get),
              _ -> {}),
          TestInbox.<LeaseReply>create().getRef());

  @BeforeEach
  void request() {
    NodeId node = new NodeId("%064x".formatted(1));
    preloader.request(
        new FleetEvent.PromotionStarted(
            node, 1, 1, NodeKind.DYNAMIC_SCLEROTIUM, null, RoleReason.PROMOTION_REQUESTED, "", 0));
  }

  @Test
  void isDone_onANodeThatStillReadsTheReleaseLog_waitsForIt() {
    assertThat(preloader.isDone()).isFalse();
    wasRead.set(true);

    assertThat(preloader.isDone()).isTrue();
  }

  @Test
  void isDone_ifThatTakesLong_doesNotHoldThePromotionBack() {
    nanos.set(Duration.ofSeconds(20).toNanos());

    assertThat(preloader.isDone()).isTrue();
  }
}
