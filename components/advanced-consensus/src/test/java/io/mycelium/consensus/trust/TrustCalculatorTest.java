package io.mycelium.consensus.trust;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class TrustCalculatorTest {
  private static final long HALF_LIFE_MS = MissedRounds.HALF_LIFE.toMillis();

  private static NodeId node(int number) {
    return new NodeId("%064x".formatted(number));
  }

  private static Evidence missed(int node, int rounds) {
    MissedRounds missed = MissedRounds.NONE;
    for (int i = 0; i < rounds; i++) {
      missed = missed.plusOne(0);
    }
    return new Evidence(node(node), false, missed, List.of());
  }

  @Test
  void score_ofMissedRounds_recoversByTheHalfLife() {
    assertThat(new TrustCalculator(1, 0).score(missed(1, 0))).isEqualTo(1);
    assertThat(new TrustCalculator(1, 0).score(missed(1, 3))).isEqualTo(0.25);
    assertThat(new TrustCalculator(1, HALF_LIFE_MS).score(missed(1, 2))).isEqualTo(0.5);
    assertThat(missed(1, 4).missed().plusOne(2 * HALF_LIFE_MS))
        .isEqualTo(new MissedRounds(5, 2, 2 * HALF_LIFE_MS));
  }

  @Test
  void score_afterAnEquivocation_staysZero() {
    Evidence liar = new Evidence(node(1), true, MissedRounds.NONE, List.of());

    assertThat(new TrustCalculator(1, 1000 * HALF_LIFE_MS).score(liar)).isZero();
  }

  @Test
  void score_ofRatings_ignoresAsManyAsMayBeLies() {
    TrustCalculator trust = new TrustCalculator(1, 0);

    assertThat(trust.score(new Evidence(node(1), false, MissedRounds.NONE, List.of(0))))
        .isEqualTo(1);
    assertThat(trust.score(new Evidence(node(1), false, MissedRounds.NONE, List.of(90, 0, 40))))
        .isEqualTo(0.4);
  }

  @Test
  void leaders_passOverTheLeastTrusted_butNoMoreThanMayBeFaulty() {
    List<Evidence> members = List.of(missed(1, 1), missed(2, 0), missed(3, 2), missed(4, 0));

    assertThat(new TrustCalculator(1, 0).leaders(members))
        .containsExactly(node(1), node(2), node(4));
    assertThat(new TrustCalculator(0, 0).leaders(members)).hasSize(4);
    assertThat(new TrustCalculator(1, 3 * HALF_LIFE_MS).leaders(members)).hasSize(4);
  }
}
