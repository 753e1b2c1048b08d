package io.mycelium.audit.views;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.fleet.api.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class GateAnswerTest {
  private static final Optional<Outcome.Refused> OLDER =
      Optional.of(new Outcome.Refused(Outcome.Reason.CONFLICT, "an older node"));
  private static final Optional<Outcome.Refused> OUTAGE =
      Optional.of(new Outcome.Refused(Outcome.Reason.UNAVAILABLE, "no journal"));

  private final AtomicLong nanos = new AtomicLong();
  private Optional<Outcome.Refused> fleet = OLDER;
  private final GateAnswer answer = new GateAnswer(() -> fleet, nanos::get);

  @Test
  void pass_holdsBriefly_andARefusalNever() {
    assertThat(answer.refusal()).isPresent();
    fleet = Optional.empty();
    assertThat(answer.refusal()).isEmpty();
    fleet = OLDER;
    assertThat(answer.refusal()).isEmpty();
    nanos.addAndGet(GateAnswer.PASS_HOLDS.toNanos());
    assertThat(answer.refusal()).isPresent();
  }

  @Test
  void isOpen_isRenewedOncePerPeriod_andOutlastsAnOutage() {
    assertThat(isOpenAfter(Duration.ZERO, OUTAGE)).isFalse();
    fleet = Optional.empty();
    assertThat(answer.refusal()).isEmpty();
    assertThat(isOpenAfter(GateAnswer.RENEW_AFTER, OUTAGE)).isTrue();
    assertThat(isOpenAfter(GateAnswer.RENEW_AFTER.minusNanos(1), OLDER)).isTrue();
    assertThat(isOpenAfter(Duration.ofNanos(1), OLDER)).isFalse();
  }

  private boolean isOpenAfter(Duration time, Optional<Outcome.Refused> next) {
    nanos.addAndGet(time.toNanos());
    fleet = next;
    return answer.isOpen(Runnable::run);
  }

  @Test
  void callers_thatComeTogether_shareOneCheck() throws InterruptedException {
    AtomicLong checks = new AtomicLong();
    CompletableFuture<Optional<Outcome.Refused>> result = new CompletableFuture<>();
    GateAnswer slow =
        new GateAnswer(
            () -> {
              checks.incrementAndGet();
              return result.join();
            },
            nanos::get);
    List<Thread> callers =
        Stream.generate(() -> Thread.startVirtualThread(slow::refusal)).limit(20).toList();

    await()
        .atMost(Duration.ofSeconds(20))
        .until(
            () ->
                checks.get() == 1
                    && callers.stream()
                        .noneMatch(each -> each.getState() == Thread.State.RUNNABLE));
    result.complete(OLDER);
    for (Thread caller : callers) {
      caller.join();
    }

    assertThat(checks).hasValue(1);
  }
}
