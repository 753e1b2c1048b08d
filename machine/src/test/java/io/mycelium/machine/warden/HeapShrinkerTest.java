package io.mycelium.machine.warden;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.machine.warden.HeapShrinker.Heap;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class HeapShrinkerTest {
  private static final long MB = 1 << 20;

  @Test
  void heap_shrinks_onlyWhenGrownAndQuietAndSmallEnoughToCollect() {
    Heap before = new Heap(400 * MB, 350 * MB, 50 * MB, 100);

    assertThat(new Heap(400 * MB, 350 * MB, 50 * MB, 102).shouldShrink(before, 64 * MB)).isTrue();
    assertThat(new Heap(400 * MB, 350 * MB, 50 * MB, 103).shouldShrink(before, 64 * MB)).isFalse();
    assertThat(new Heap(400 * MB, 350 * MB, 50 * MB, 100).shouldShrink(before, 350 * MB)).isFalse();
    assertThat(new Heap(400 * MB, 350 * MB, 300 * MB, 100).shouldShrink(before, 64 * MB)).isFalse();
  }

  @Test
  void heap_thatHasGrownLargeSinceItsLastFullCollection_isLeftAlone() {
    Heap mayBeLive = new Heap(1200 * MB, 900 * MB, 2 * MB, 53);
    Heap mostlyEmpty = new Heap(1200 * MB, 400 * MB, 2 * MB, 53);

    assertThat(mayBeLive.shouldShrink(mayBeLive, 64 * MB)).isFalse();
    assertThat(mostlyEmpty.shouldShrink(mostlyEmpty, 64 * MB)).isTrue();
  }

  @Test
  void shrink_afterABurst_returnsItsMemory() {
    List<byte[]> burst = Stream.generate(() -> new byte[1 << 20]).limit(150).toList();
    long grown = Runtime.getRuntime().totalMemory();
    assertThat(burst).hasSize(150);
    burst = List.of();

    assertThat(HeapShrinker.shrink(20)).as("with %s", burst).isLessThan(grown - 50 * MB);
  }

  @Test
  void heap_underLoad_isCollectedAtThreeTimesItsLiveData_unlessItIsSmallOrHuge() {
    assertThat(new Heap(350 * MB, 90 * MB, 70 * MB, 0).shouldCollect(64 * MB)).isTrue();
    assertThat(new Heap(350 * MB, 90 * MB, 70 * MB, 0).shouldCollect(350 * MB)).isFalse();
    assertThat(new Heap(200 * MB, 150 * MB, 80 * MB, 0).shouldCollect(64 * MB)).isFalse();
    assertThat(new Heap(90 * MB, 90 * MB, 10 * MB, 0).shouldCollect(64 * MB)).isFalse();
    assertThat(new Heap(900 * MB, 800 * MB, 40 * MB, 0).shouldCollect(64 * MB)).isFalse();
  }
}
