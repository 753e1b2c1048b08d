package io.mycelium.distribution.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RegistryLockTest {
  private final Map<String, String> texts = new HashMap<>();
  private final List<String> written = new ArrayList<>();
  private long nanos;

  /** A writer that runs an action before each of its requests. */
  private RegistryLock writer(Runnable before) {
    RegistryLock.Tags tags =
        new RegistryLock.Tags() {
          @Override
          public String read(String tag) {
            before.run();
            return texts.getOrDefault(tag, RegistryLock.FREE);
          }

          @Override
          public void write(String tag, String text) {
            before.run();
            texts.put(tag, text);
          }
        };
    return new RegistryLock(tags, RegistryLock.LEASE, () -> nanos, this::pass);
  }

  private void pass(Duration time) {
    nanos += time.toNanos();
  }

  private boolean write(RegistryLock lock, String text) {
    return lock.writeIf(() -> true, List.of(() -> written.add(text)));
  }

  @Test
  void writers_oneAfterTheOther_waitForNothing() {
    assertThat(writer(() -> {}).writeIf(() -> false, List.of(() -> written.add("stale"))))
        .isFalse();
    assertThat(write(writer(() -> {}), "a")).isTrue();
    assertThat(write(writer(() -> {}), "b")).isTrue();

    assertThat(written).containsExactly("a", "b");
    assertThat(nanos).isZero();
  }

  /** The other writer gets its turn and keeps it, before each request up to taking the lock. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4})
  void writer_thatIsOvertaken_getsNoTurn(int request) {
    int[] requests = {0};
    RegistryLock slow =
        writer(
            () -> {
              if (++requests[0] == request) {
                die();
              }
            });

    assertThat(write(slow, "slow")).isFalse();
    assertThat(written).isEmpty();
  }

  private void die() {
    Runnable killed =
        () -> {
          throw new IllegalStateException("killed");
        };
    assertThatIllegalStateException()
        .isThrownBy(() -> writer(() -> {}).writeIf(() -> true, List.of(killed)));
  }

  @Test
  void lock_ofAKilledWriter_isTakenAfterItsLease() {
    die();

    assertThat(write(writer(() -> {}), "next")).isTrue();

    assertThat(Duration.ofNanos(nanos))
        .isBetween(RegistryLock.LEASE, RegistryLock.LEASE.multipliedBy(2));
  }

  @Test
  void holder_whoseLastWriteWasLate_isNotToldThatItHolds() {
    assertThat(writer(() -> {}).writeIf(() -> true, List.of(() -> pass(RegistryLock.LEASE))))
        .isFalse();
  }

  @Test
  void holder_thatWasSuspended_writesNothingMore() {
    List<Runnable> writes = List.of(() -> pass(RegistryLock.LEASE), () -> written.add("late"));

    assertThat(writer(() -> {}).writeIf(() -> true, writes)).isFalse();

    assertThat(written).isEmpty();
    assertThat(texts.get(RegistryLock.LOCK)).isNotEqualTo(RegistryLock.FREE);
  }
}
