package io.mycelium.pipelines;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FleetTest {
  @Test
  void waitForAFile_hasTheMessageByWhichTheNodeListsIt() {
    FakeSteps steps = new FakeSteps(1);
    String sheet = "sample\n".repeat(1_000);

    assertThat(new Fleet(steps, steps).content(steps.stored("samples.csv", sheet)))
        .asString()
        .isEqualTo(sheet);

    assertThat(steps.messages)
        .startsWith(
            "accessing a stored file (try 1): waits, because java.io.IOException: no answer")
        .endsWith("");
  }
}
