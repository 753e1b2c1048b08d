package io.mycelium.actors.agent.slot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SlotExceptionTest {
  @ParameterizedTest
  @CsvSource({
    "cannot extract a to b: java.nio.file.FileSystemException: b: No space left on device, true",
    "the load was interrupted, true",
    "SPLIT_PACKAGE: two jars have the package acme, false"
  })
  void passes_onlyWhenTheMachineLackedSomething(String message, boolean passes) {
    assertThat(new SlotException(message).passes()).isEqualTo(passes);
  }
}
