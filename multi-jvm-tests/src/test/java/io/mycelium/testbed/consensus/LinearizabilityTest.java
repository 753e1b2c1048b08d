package io.mycelium.testbed.consensus;

import static io.mycelium.testbed.consensus.Linearizability.ABSENT;
import static io.mycelium.testbed.consensus.Linearizability.NEVER;
import static io.mycelium.testbed.consensus.Linearizability.violation;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.consensus.Linearizability.Call;
import io.mycelium.testbed.consensus.Linearizability.Effect;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinearizabilityTest {
  private final Call first = new Call(new Effect.Wrote("a"), 0, 1);

  @Test
  void staleRead_isRejected_unlessItOverlapsTheWrite() {
    Call second = new Call(new Effect.Wrote("b"), 2, 5);
    assertThat(violation(List.of(first, second, read("a", 6, 7)))).contains(read("a", 6, 7));
    assertThat(violation(List.of(first, second, read("a", 4, 7)))).isEmpty();
  }

  @Test
  void unknownWrite_takesEffectAtMostOnce() {
    Call unknown = new Call(new Effect.Wrote("b"), 2, NEVER);
    assertThat(violation(List.of(first, unknown, read("a", 3, 4), read("b", 5, 6)))).isEmpty();
    Call later = new Call(new Effect.Wrote("c"), 5, 6);
    assertThat(violation(List.of(first, unknown, read("b", 3, 4), later, read("b", 7, 8))))
        .contains(read("b", 7, 8));
  }

  @Test
  void compareAndSet_hasExactlyOneWinner() {
    Call winner = new Call(new Effect.Swapped(ABSENT, "a"), 0, 3);
    Call loser = new Call(new Effect.NotSwapped(ABSENT), 1, 2);
    assertThat(violation(List.of(winner, loser))).isEmpty();
    assertThat(violation(List.of(loser))).contains(loser);
    assertThat(violation(List.of(winner, new Call(new Effect.Swapped(ABSENT, "b"), 1, 2))))
        .isPresent();
  }

  private static Call read(String value, long start, long end) {
    return new Call(new Effect.Read(value), start, end);
  }
}
