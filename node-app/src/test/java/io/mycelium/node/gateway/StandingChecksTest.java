package io.mycelium.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class StandingChecksTest {
  private final List<CompletableFuture<String>> questions = new ArrayList<>();

  private StandingChecks session(int turn) {
    return new StandingChecks(
        () -> {
          questions.add(new CompletableFuture<>());
          return questions.getLast();
        },
        turn);
  }

  /** Answers all questions after each tick; returns how many were asked. */
  private int ticks(List<StandingChecks> sessions, int count, boolean doubt) {
    int before = questions.size();
    for (int tick = 0; tick < count; tick++) {
      sessions.forEach(each -> each.tick(doubt));
      List.copyOf(questions).forEach(question -> question.complete(""));
    }
    return questions.size() - before;
  }

  @Test
  void thousandIdleWorkers_areEachAskedOnceAMinute_andEveryFourTicksWhileInDoubt() {
    List<StandingChecks> sessions = IntStream.range(-500, 500).mapToObj(this::session).toList();

    assertThat(ticks(sessions, 1, false)).isBetween(16, 17);
    assertThat(ticks(sessions, 60, false)).isEqualTo(1_000);
    assertThat(ticks(sessions, 8, true)).isEqualTo(2_000);
  }

  @Test
  void doubt_ofOneTick_isKeptUntilTheSessionsTurn() {
    List<StandingChecks> one = List.of(session(0));

    assertThat(ticks(one, 1, true)).isZero();
    assertThat(ticks(one, 3, false)).isOne();
    assertThat(ticks(one, 8, false)).isZero();
  }

  @Test
  void change_isAskedAtOnce_orAfterTheAnswerThatMayPredateIt() {
    StandingChecks session = session(0);
    session.changed();
    session.changed();
    session.changed();
    assertThat(questions).hasSize(1);

    questions.getFirst().complete("");
    questions.getLast().complete("");

    assertThat(questions).hasSize(2);
  }

  @Test
  void question_withoutAnAnswer_isRepeatedWithinFourTicks() {
    StandingChecks session = session(0);
    session.changed();
    questions.getFirst().completeExceptionally(new TimeoutException());
    assertThat(questions).hasSize(1);

    assertThat(ticks(List.of(session), StandingChecks.RETRY_TICKS, false)).isOne();
  }
}
