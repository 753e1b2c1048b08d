package io.mycelium.actors.agent.slot;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.runtime.LoadException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SlotExceptionTest {
  @ParameterizedTest
  @CsvSource({
    "cannot extract a to b: java.nio.file.FileSystemException: b: No space left on device, true",
    "SPLIT_PACKAGE: two jars have the package acme, false"
  })
  void passes_onlyWhenTheNodeLackedSomething(String message, boolean passes) {
    assertThat(new SlotException(message).passes()).isEqualTo(passes);
  }

  @ParameterizedTest
  @CsvSource({
    "SERVICE_MISSING, false, true",
    "START_FAILED, true, true",
    "START_FAILED, false, false"
  })
  void refused_passesByTheFieldsOfTheRefusal(
      LoadException.Reason reason, boolean unanswered, boolean passes) {
    LoadException refusal = new LoadException(reason, "any words", unanswered);

    assertThat(SlotException.refused(refusal, "any words", false, null).passes()).isEqualTo(passes);
  }

  @Test
  void passing_passesWhateverItsText() {
    assertThat(SlotException.passing("the load was interrupted").passes()).isTrue();
  }
}
