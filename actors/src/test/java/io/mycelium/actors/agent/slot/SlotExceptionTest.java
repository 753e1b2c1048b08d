package io.mycelium.actors.agent.slot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SlotExceptionTest {
  @ParameterizedTest
  @CsvSource({
    "cannot extract a to b: java.nio.file.FileSystemException: b: No space left on device, true",
    "SERVICE_MISSING: a requires acme.Clock ^1.0.0, true",
    "START_FAILED: NotAvailableException: facility SERVICES is not available: no offer, true",
    "START_FAILED: java.io.UncheckedIOException: put was not answered within PT10S, true",
    "START_FAILED: NotAvailableException: facility TASKS is not available: no permission, false",
    "SPLIT_PACKAGE: two jars have the package acme, false"
  })
  void passes_onlyWhenTheNodeLackedSomething(String message, boolean passes) {
    assertThat(new SlotException(message).passes()).isEqualTo(passes);
  }

  @Test
  void passing_passesWhateverItsText() {
    assertThat(SlotException.passing("the load was interrupted").passes()).isTrue();
  }
}
