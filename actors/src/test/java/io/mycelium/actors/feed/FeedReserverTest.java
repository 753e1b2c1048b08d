package io.mycelium.actors.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.RoundTrips;
import io.mycelium.actors.feed.FeedReserver.Claim;
import io.mycelium.actors.feed.FeedReserver.Reserve;
import io.mycelium.actors.feed.FeedReserver.Reserved;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

final class FeedReserverTest {
  private static final ActorTestKit ACTORS =
      ActorTestKit.create(ManualTime.config().withFallback(AuditedKit.config()));
  private static final List<Claim> CLAIMS = List.of(new Claim("Task|a", 1, 2));

  private final AtomicLong nanos = new AtomicLong();
  private final OtherReservers others = new OtherReservers(ACTORS.scheduler(), nanos::get);

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void messages_onTheWire_keepTheirStoredForm() {
    var reply = ACTORS.createTestProbe(Reserved.class);
    RoundTrips.verify(ACTORS.system(), Reserve.class, List.of(new Reserve(CLAIMS, reply.getRef())));
    RoundTrips.verify(ACTORS.system(), Reserved.class, List.of(new Reserved(7)));
  }

  @Test
  void reserve_withoutReservers_isLeftToTheCaller() {
    assertThat(others.reserve(CLAIMS)).isEmpty();
  }

  @Test
  void reserve_whenTheFirstIsSilent_passesItOverForAWhile() {
    AtomicBoolean silent = new AtomicBoolean(true);
    var first =
        FeedReserver.create(
            _ -> {
              if (!silent.getAndSet(false)) {
                return CompletableFuture.completedFuture(1L);
              }
              ManualTime.get(ACTORS.system()).timePasses(OtherReservers.ANSWER_LIMIT);
              return new CompletableFuture<>();
            });
    var second = FeedReserver.create(_ -> CompletableFuture.completedFuture(2L));
    others.use(List.of(ACTORS.spawn(first), ACTORS.spawn(second)));

    assertThat(others.reserve(CLAIMS)).isEmpty();
    assertThat(others.reserve(CLAIMS)).hasValue(2);
    nanos.addAndGet(OtherReservers.PASSED_OVER.toNanos());
    assertThat(others.reserve(CLAIMS)).hasValue(1);
  }
}
