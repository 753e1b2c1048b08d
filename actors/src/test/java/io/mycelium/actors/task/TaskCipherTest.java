package io.mycelium.actors.task;

import static io.mycelium.actors.task.TaskModel.NOBODY;
import static io.mycelium.actors.task.Tasks.CAUSE;
import static io.mycelium.actors.task.Tasks.TASK;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.task.TaskReply.Content;
import io.mycelium.actors.task.TaskReply.Description;
import io.mycelium.actors.task.body.NetworkTask;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TaskCipherTest {
  private static final String SECRET = "Ada's diagnosis";
  private static final byte[] PLAIN = SECRET.getBytes(UTF_8);
  private static final byte[] KEY = "0123456789abcdef".repeat(4).getBytes(UTF_8);
  private static final NetworkTask BODY = Tasks.search(Tasks.work("search").withInput(PLAIN));

  private final TaskEvent.Submitted submitted =
      TaskCipher.of(KEY, BODY.work()).submitted(TASK, BODY, CAUSE);
  private final byte[] header = Objects.requireNonNull(submitted.encryption());
  private final Optional<TaskCipher> cipher = TaskCipher.of(KEY, header);
  private final TaskModel task = new TaskModel().apply(submitted).placeOn(Tasks.node(1)).start();

  private TaskModel store(RunnerReport report, Optional<TaskCipher> key) {
    return task.decide(
        state ->
            TaskDecisions.report(state, report, NOBODY).stream()
                .map(event -> TaskCipher.encrypted(event, key))
                .toList());
  }

  private Description read(Optional<TaskCipher> key) {
    return TaskCipher.decrypted(task.described(), key, Content.ERASED);
  }

  @Test
  void submission_withAKnownKey_hasTheStoredForm() {
    assertThat(HexFormat.of().formatHex(header))
        .isEqualTo("0ee755ddf067a5911a56a2d924cae7d831809bb52a49dd596a0c18d4e40f1a74");
    assertThat(HexFormat.of().formatHex(submitted.body().work().input()))
        .isEqualTo("1d8e953ef4f57bdce3364346419718");
  }

  @Test
  void key_ofAnotherTaskOrLength_isNotTaken() {
    assertThat(cipher).isPresent();
    assertThat(TaskCipher.of(new byte[TaskCipher.KEY_BYTES], header)).isEmpty();
    assertThat(TaskCipher.of(new byte[1], header)).isEmpty();
  }

  @Test
  void inputAndResult_areReadableWithTheKey_andGoneWithoutIt() {
    store(new RunnerReport.Succeeded(TASK, 1, PLAIN), cipher);

    assertThat(task.ended().result()).asString(UTF_8).doesNotContain(SECRET);
    assertThat(read(cipher).result()).isEqualTo(PLAIN);
    assertThat(read(cipher).body()).isEqualTo(BODY);

    Description erased = read(Optional.empty());
    assertThat(erased.result()).isNull();
    assertThat(erased.body().work().input()).isEmpty();
  }

  @Test
  void failureMessage_isReadableWithTheKey_andOnlyItsCodeWithoutIt() {
    store(new RunnerReport.Failed(TASK, 1, "[bad-input] " + SECRET), cipher);

    assertThat(task.ended().reason()).doesNotContain(SECRET);
    assertThat(read(cipher).detail()).isEqualTo("[bad-input] " + SECRET);
    assertThat(read(Optional.empty()).detail()).isEqualTo("[bad-input] its message is encrypted");
  }

  @Test
  void reason_thatTheFleetGave_isReadableWithAndWithoutTheKey() {
    task.decide(TaskDecisions::outOfTime);

    assertThat(read(cipher).detail()).contains("time limit");
    assertThat(read(Optional.empty()).detail()).contains("time limit");
  }

  @Test
  void result_thatArrivesAfterTheKeyIsGone_isNotStored() {
    store(new RunnerReport.Succeeded(TASK, 1, PLAIN), Optional.empty());

    assertThat(task.ended().outcome()).isEqualTo(TaskState.Outcome.FAILED);
    assertThat(task.ended().result()).isNull();
  }

  @Test
  void failure_ofAnOlderAttempt_isStoredWithoutItsMessage() {
    assertThat(TaskCipher.encrypted(new TaskEvent.StaleRefused(1, 2, "failed: " + SECRET), cipher))
        .isEqualTo(new TaskEvent.StaleRefused(1, 2, "failed"));
  }
}
