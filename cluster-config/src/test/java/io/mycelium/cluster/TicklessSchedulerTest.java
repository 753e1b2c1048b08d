package io.mycelium.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.event.NoLogging;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import scala.concurrent.ExecutionContext;

class TicklessSchedulerTest {
  private static final long MS = 1_000_000;
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final Duration SHORT = Duration.ofMillis(5);
  private static final ExecutionContext DIRECT = ExecutionContext.fromExecutor(Runnable::run);

  private final TicklessScheduler scheduler =
      new TicklessScheduler(
          ConfigFactory.empty(), NoLogging.getInstance(), Thread.ofPlatform().daemon().factory());
  private final AtomicInteger runs = new AtomicInteger();

  @AfterEach
  void close() {
    scheduler.close();
  }

  private void awaitLaterTimer() {
    CompletableFuture<Void> later = new CompletableFuture<>();
    var _ = scheduler.scheduleOnce(SHORT.multipliedBy(10), () -> later.complete(null), DIRECT);
    assertThat(later).succeedsWithin(SOON);
  }

  @Test
  void periodicTimers_fromAnyStart_meet_andAreNeverLate() {
    for (long period : List.of(200 * MS, 1_000 * MS, 5_000 * MS)) {
      for (long start = 0; start < 1_000 * MS; start += 37 * MS) {
        long now = start;
        for (int run = 0; run < 11; run++) {
          long woken = now + MS;
          now = TicklessScheduler.nextRun(woken, period);
          assertThat(now - woken).isBetween(period / 10 * 9, period);
        }
        assertThat(now % Math.min(period, 1_000 * MS)).isZero();
      }
    }
  }

  @Test
  void singleTimer_runsOnce_unlessItIsCancelled() {
    Cancellable fired = scheduler.scheduleOnce(SHORT, runs::incrementAndGet, DIRECT);
    Cancellable far = scheduler.scheduleOnce(Duration.ofDays(1), runs::incrementAndGet, DIRECT);
    awaitLaterTimer();

    assertThat(runs).hasValue(1);
    assertThat(List.of(fired.cancel(), far.cancel(), far.cancel()))
        .containsExactly(false, true, false);
    assertThat(List.of(fired.isCancelled(), far.isCancelled())).containsExactly(false, true);
  }

  @Test
  void periodicTimer_endsWithItsReceiver() {
    Cancellable timer =
        scheduler.scheduleWithFixedDelay(
            Duration.ZERO,
            SHORT,
            () -> {
              if (runs.incrementAndGet() == 3) {
                throw new SchedulerException("timer active for terminated actor");
              }
            },
            DIRECT);

    Awaitility.await().atMost(SOON).until(timer::isCancelled);
    awaitLaterTimer();
    assertThat(runs).hasValue(3);
  }

  @Test
  void periodicTimer_onABusyDispatcher_queuesOneRun_whichACancellationDrops() {
    Queue<Runnable> queued = new ConcurrentLinkedQueue<>();
    Cancellable timer =
        scheduler.scheduleWithFixedDelay(
            SHORT, SHORT, runs::incrementAndGet, ExecutionContext.fromExecutor(queued::add));
    awaitLaterTimer();

    assertThat(queued).hasSize(1);
    assertThat(timer.cancel()).isTrue();
    queued.remove().run();
    assertThat(runs).hasValue(0);
  }

  @Test
  void close_runsOnlyTheTimersThatAskForIt_andRefusesNewOnes() {
    Scheduler.TaskRunOnClose timeout = runs::incrementAndGet;
    var _ = scheduler.scheduleOnce(Duration.ofDays(1), timeout, DIRECT);
    var _ = scheduler.scheduleOnce(Duration.ofDays(1), runs::incrementAndGet, DIRECT);
    assertThat(scheduler.scheduleOnce(Duration.ofDays(1), timeout, DIRECT).cancel()).isTrue();

    scheduler.close();

    assertThat(runs).hasValue(1);
    assertThatThrownBy(() -> scheduler.scheduleOnce(Duration.ZERO, timeout, DIRECT))
        .isInstanceOf(IllegalStateException.class);
  }
}
