package io.mycelium.node.problem;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

final class DamageProblemsTest {
  @Test
  void doubtfulRebuild_isListedUntilItIsAccepted() {
    Instant at = Instant.parse("2027-01-04T02:30:00Z");
    var damage = new DamageProblems.Damage("", "", Instant.EPOCH, "", "blocks were replaced", at);

    assertThat(DamageProblems.of("data", damage, at.minusSeconds(1)))
        .singleElement()
        .asString()
        .contains("volume/data", "accept-until " + at, "blocks were replaced");
    assertThat(DamageProblems.of("data", damage, at)).isEmpty();
  }
}
