package io.mycelium.node.api.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.node.context.MemoryStore;
import java.time.Duration;
import java.time.Instant;
import java.util.NoSuchElementException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class HostNameLockTest {
  private static final String BUSY = "another request is changing host names";
  private Instant now = Instant.EPOCH;
  private final HostNameLock lock = new HostNameLock(new MemoryStore(), () -> now, Duration.ZERO);

  private String change() {
    return lock.holding(() -> {}, () -> "stored");
  }

  private void assertHeld() {
    assertThatThrownBy(this::change).hasMessageContaining(BUSY);
  }

  private void leaveAnOrderUnanswered() {
    assertThatThrownBy(
            () ->
                lock.holding(
                    () -> {},
                    () -> {
                      throw new UnavailableException("silent", new TimeoutException());
                    }))
        .hasMessage("silent");
  }

  @Test
  void lock_isHeldFromTheCheckToTheOrder_andFreeAfterARefusal() {
    var _ =
        lock.holding(
            this::assertHeld,
            () -> {
              assertHeld();
              return "";
            });
    assertThatThrownBy(
            () ->
                lock.holding(
                    () -> {
                      throw new NoSuchElementException();
                    },
                    () -> ""))
        .isInstanceOf(NoSuchElementException.class);

    assertThat(change()).isEqualTo("stored");
  }

  @Test
  void lock_afterAnUnansweredOrder_staysUntilItExpires() {
    leaveAnOrderUnanswered();
    now = now.plus(HostNameLock.EXPIRES_AFTER).minusSeconds(1);
    assertHeld();

    now = now.plusSeconds(1);
    assertThat(change()).isEqualTo("stored");
  }

  @Test
  void lock_ofAClockFarAhead_doesNotBlock() {
    now = now.plus(Duration.ofDays(365));
    leaveAnOrderUnanswered();
    now = Instant.EPOCH;

    assertThat(change()).isEqualTo("stored");
  }

  @Test
  void order_afterTheLockWasTakenDuringTheCheck_isNotSent_andLeavesTheLock() {
    Runnable slowCheck =
        () -> {
          now = now.plus(HostNameLock.EXPIRES_AFTER);
          leaveAnOrderUnanswered();
        };

    assertThatThrownBy(() -> lock.holding(slowCheck, () -> "stored")).hasMessageContaining(BUSY);
    assertHeld();
  }
}
