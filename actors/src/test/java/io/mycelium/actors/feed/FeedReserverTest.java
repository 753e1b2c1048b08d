package io.mycelium.actors.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.RoundTrips;
import io.mycelium.actors.feed.FeedReserver.Claim;
import io.mycelium.actors.feed.FeedReserver.Reserve;
import io.mycelium.actors.feed.FeedReserver.Reserved;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

final class FeedReserverTest {
  private static final ActorTestKit ACTORS =
      ActorTestKit.create(ManualTime.config().withFallback(AuditedKit.config()));
  private static final long REQUEST = Long.MIN_VALUE + 1;
  private static final List<Claim> CLAIMS = List.of(new Claim("Task|a", 1, 2));

  private final AtomicLong nanos = new AtomicLong();
  private final OtherReservers others =
      new OtherReservers(ACTORS.scheduler(), nanos::get, () -> REQUEST);

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @Test
  void messages_onTheWire_keepTheirStoredForm() {
    var reply = ACTORS.createTestProbe(Reserved.class);
    RoundTrips.verify(
        ACTORS.system(), Reserve.class, List.of(new Reserve(REQUEST, CLAIMS, reply.getRef())));
    RoundTrips.verify(ACTORS.system(), Reserved.class, List.of(new Reserved(REQUEST, 7)));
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

  @Test
  void reserve_whenTheFirstStaysSlow_passesItOver() {
    var slow =
        FeedReserver.create(
            _ -> {
              nanos.addAndGet(OtherReservers.SLOW.toNanos());
              return CompletableFuture.completedFuture(1L);
            });
    var second = FeedReserver.create(_ -> CompletableFuture.completedFuture(2L));
    others.use(List.of(ACTORS.spawn(slow), ACTORS.spawn(second)));

    assertThat(Stream.generate(() -> others.reserve(CLAIMS).orElseThrow()).limit(5))
        .containsExactly(1L, 1L, 1L, 2L, 2L);
  }

  @Test
  void reserve_withTheAnswerToAnotherRequest_isLeftToTheCaller() {
    Behavior<Reserve> late =
        Behaviors.receiveMessage(
            ask -> {
              ask.replyTo().tell(new Reserved(ask.request() + 1, 7));
              return Behaviors.same();
            });
    others.use(List.of(ACTORS.spawn(late)));

    assertThat(others.reserve(CLAIMS)).isEmpty();
  }

  @Test
  void request_whoseAskerHasGivenUp_isWithdrawnFromTheStore() {
    CompletableFuture<Long> waiting = new CompletableFuture<>();

    ACTORS
        .spawn(FeedReserver.create(_ -> waiting))
        .tell(new Reserve(REQUEST, CLAIMS, ACTORS.system().ignoreRef()));

    assertThatThrownBy(() -> waiting.get(30, TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class);
  }
}
