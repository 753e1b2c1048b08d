package io.mycelium.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class HeapGarbageTest {
  private boolean isFull = true;
  private long nanos;
  private int collections;

  @Test
  void check_collectsOnlyAFullHeapOfLongWork_andLeavesMostOfTheTimeToTheWork() {
    HeapGarbage heap =
        new HeapGarbage(
            () -> isFull,
            () -> nanos,
            () -> {
              collections++;
              nanos += 10;
            });
    heap.check();
    nanos += HeapGarbage.FIRST_CHECK.toNanos();
    isFull = false;
    heap.check();
    assertThat(collections).isZero();

    isFull = true;
    for (long end = nanos + 600; nanos < end; nanos++) {
      heap.check();
    }
    assertThat(collections).isEqualTo(10);
  }
}
