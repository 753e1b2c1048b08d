package io.mycelium.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class HeapGrowthTest {
  private long megabytes = 64;
  private long nanos;
  private int collections;

  @Test
  void check_collectsOnlyAGrownHeap_andLeavesMostOfTheTimeToTheWork() {
    HeapGrowth heap =
        new HeapGrowth(
            () -> megabytes << 20,
            () -> nanos,
            () -> {
              collections++;
              nanos += 10;
            });
    heap.check();
    assertThat(collections).isZero();

    megabytes = 80;
    heap.check();
    nanos += 1_000;
    heap.check();
    assertThat(collections).as("live data is collected once").isOne();

    for (long end = nanos + 600; nanos < end; nanos++) {
      megabytes += 10;
      heap.check();
    }
    assertThat(collections).isEqualTo(1 + 10);
  }
}
