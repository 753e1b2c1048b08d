package io.mycelium.cli.statement;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.registry.HeadWitnesses;
import io.mycelium.actors.registry.LogFault;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ReleaseAdviceTest {
  @Test
  void advice_forEachReasonThatANodeNames_isItsOwn() {
    Set<String> advice = new HashSet<>();
    for (HeadWitnesses.Reason reason : HeadWitnesses.Reason.values()) {
      advice.add(ReleaseAdvice.in(reason + ": 1 of 3 witnesses").orElseThrow());
    }
    for (LogFault fault : LogFault.values()) {
      advice.add(ReleaseAdvice.in(fault + ": 3 statements").orElseThrow());
    }

    assertThat(advice).hasSize(1 + HeadWitnesses.Reason.values().length);
    assertThat(Arrays.asList("", "its heap was full"))
        .allMatch(text -> ReleaseAdvice.in(text).isEmpty());
  }
}
