package io.mycelium.actors.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TaskFailureTest {
  private static final String FRAMES = "\n  at acme.Main.run(Main.java:1)\ncaused by a.B: deeper";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          ran longer than its time limit of PT1M                | time-limit
          it ran longer than its limit PT1M                     | time-limit
          lost 8 attempts, the limit is 8; the last: node lost  | attempts-exhausted
          acme.x can't be loaded: START_FAILED: no              | load-failed
          the component has returned null instead of a result   | invalid-result
          the result has 70000 bytes, limit 65536               | invalid-result
          its process ended with 137 (signal 9)                 | process-ended
          slot a@1.0.0#1 is gone: its process ended with 3      | process-ended
          the task did not end when its component was unloaded  | unloaded
          slot a@1.0.0#1 unloads                                | not-started
          the module has trapped: unreachable                   | trapped
          archived in 1.zip; see there                          | archived
          config.json: not found                                | operation-failed
          [Not a code] no                                       | operation-failed
          """)
  void reason_ofAReleasedBuild_hasItsCodeAndKeepsItsText(String reason, String code) {
    assertThat(TaskFailure.of(null, reason)).isEqualTo(new TaskFailure(code, reason));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          [no-volume] 'a' is missing                        | no-volume        | 'a' is missing
          java.lang.IllegalStateException: no: never        | operation-failed | no: never
          acme.Main$Refusal: [other] no                     | operation-failed | [other] no
          a.WrapException: java.io.IOException: disk        | operation-failed | disk
          a.Odd: ran longer than its time limit of 1        | operation-failed | ran longer than its time limit of 1
          java.lang.NullPointerException                    | operation-failed | the operation failed without a message
          a can't be loaded: java.lang.LinkageError: broken | load-failed      | a can't be loaded: broken
          """)
  void reason_withATrace_losesClassesAndFrames(String headline, String code, String message) {
    assertThat(TaskFailure.of(null, headline + FRAMES)).isEqualTo(new TaskFailure(code, message));
  }

  @Test
  void message_ofSeveralLines_isKeptWhereverTheTraceIsCut() {
    for (int kept = 0; kept < FRAMES.length(); kept++) {
      assertThat(TaskFailure.of(null, "a.B: one\ntwo" + FRAMES.substring(0, kept)).message())
          .isEqualTo("one\ntwo");
    }
  }

  @Test
  void failure_ofADescription_existsOnlyIfTheTaskHasFailed() {
    for (TaskReply.Phase phase : TaskReply.Phase.values()) {
      var task =
          new TaskReply.Description(
              Tasks.TASK, Tasks.search(), phase, 1, null, "[a] b", 0, List.of(), null);
      assertThat(TaskFailure.of(task).isPresent()).isEqualTo(phase == TaskReply.Phase.FAILED);
    }
  }
}
