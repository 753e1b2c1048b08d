package io.mycelium.node.problem;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class DamageProblemsTest {
  @Test
  void doubtfulRebuild_isListedForAWeek() {
    Instant at = Instant.parse("2027-01-04T02:30:00Z");
    var damage = new DamageProblems.Damage("", "", Instant.EPOCH, "", "blocks were replaced", at);

    assertThat(DamageProblems.of("data", damage, at.plus(Duration.ofDays(6))))
        .singleElement()
        .asString()
        .contains("volume/data", "blocks were replaced");
    assertThat(DamageProblems.of("data", damage, at.plus(Duration.ofDays(7)))).isEmpty();
  }
}
