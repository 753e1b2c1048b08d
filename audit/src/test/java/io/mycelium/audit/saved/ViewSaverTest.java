package io.mycelium.audit.saved;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ViewSaverTest {
  private static final int MIN_UNSAVED = 10_000;

  private long last = 50_000;
  private long freeHeapBytes = 1_000;
  private final View view = new View();
  private final ViewSaver saver =
      new ViewSaver(() -> last, () -> freeHeapBytes, MIN_UNSAVED, List.of(view));

  private final class View implements SavedView {
    private long index;
    private int attempts;
    private boolean broken;

    @Override
    public long savedIndex() {
      return index;
    }

    @Override
    public long heapBytes() {
      return 100;
    }

    @Override
    public void save() {
      attempts++;
      if (broken) {
        throw new IllegalStateException("an event is not readable");
      }
      index = last;
    }
  }

  @Test
  void run_withoutLoad_savesWhenEnoughIsUnsaved_orTheCopyIsGone() {
    assertThat(attemptsAfter(0, 0)).isOne();
    assertThat(attemptsAfter(MIN_UNSAVED - 1)).isOne();
    assertThat(attemptsAfter(1)).isEqualTo(2);
    view.index = 0;
    assertThat(attemptsAfter(0)).isEqualTo(3);
  }

  @Test
  void run_underLoad_waitsForAPause_upToALimit() {
    assertThat(attemptsAfter(0, ViewSaver.BUSY_EVENTS + 1, 0, 0, 0)).isZero();
    assertThat(attemptsAfter(0)).isOne();
    assertThat(attemptsAfter(ViewSaver.MAX_UNSAVED / 2)).isOne();
    assertThat(attemptsAfter(ViewSaver.MAX_UNSAVED / 2)).isEqualTo(2);
  }

  @Test
  void run_afterAFailure_waitsForNewEvents() {
    view.broken = true;

    assertThat(attemptsAfter(0, 0, 0, 1)).isOne();
    assertThat(attemptsAfter(MIN_UNSAVED)).isEqualTo(2);
  }

  @Test
  void run_withLittleFreeHeap_savesNothing() {
    freeHeapBytes = 199;

    assertThat(attemptsAfter(0, 0)).isZero();
  }

  @Test
  void keepsUp_notWhileADueViewStaysUnsaved() {
    int[] rounds = new int[ViewSaver.MAX_LATE_ROUNDS];
    freeHeapBytes = 199;
    assertThat(attemptsAfter(rounds)).isZero();
    assertThat(saver.keepsUp()).isTrue();
    assertThat(attemptsAfter(0)).isZero();
    assertThat(saver.keepsUp()).isFalse();

    freeHeapBytes = 1_000;
    view.broken = true;
    assertThat(attemptsAfter(rounds)).isOne();
    assertThat(saver.keepsUp()).isFalse();

    view.broken = false;
    assertThat(attemptsAfter(MIN_UNSAVED)).isEqualTo(2);
    assertThat(saver.keepsUp()).isTrue();
  }

  /** Runs one round after each number of new events. */
  private int attemptsAfter(int... events) {
    for (int added : events) {
      last += added;
      saver.run();
    }
    return view.attempts;
  }
}
