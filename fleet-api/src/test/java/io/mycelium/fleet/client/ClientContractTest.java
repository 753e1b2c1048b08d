package io.mycelium.fleet.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.TasksApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The requests of {@link FleetClient}, and its handling of a node's answers. */
final class ClientContractTest {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final TaskId ID = new TaskId("t");
  private static final TaskSubmission TASK =
      TaskSubmission.of(ID, "books", "count", new byte[] {-1});

  @AutoClose private final LoopbackNode node = new LoopbackNode();
  private final FleetClient client = node.client("secret\r\n");

  private void answerTask(String id, String state) {
    node.answer(
        "{'name': '%s', 'facts': {'operation': 'count', 'state': '%s', 'reason': 'why'}}"
            .formatted(id, state));
  }

  @Test
  void result_ofATaskThatRunsOrHasFailed_isNoRefusal() {
    for (String state : List.of("running", "failed", "cancelled")) {
      answerTask("t", state);

      assertThatThrownBy(client.await(ID, Duration.ZERO)::result)
          .isNotInstanceOf(RefusedException.class)
          .isInstanceOfSatisfying(
              NoResultException.class,
              e -> assertThat(e.hasEnded()).isEqualTo(!state.equals("running")));
    }
  }

  @Test
  void futures_completeWithTheTask_orWithTheRefusal() {
    answerTask("t", "running");
    answerTask("t", "succeeded");
    node.refuse(ApiError.NOT_FOUND);

    assertThat(client.runAsync(TASK, LIMIT).join().hasSucceeded()).isTrue();
    assertThatThrownBy(client.awaitAsync(ID, LIMIT)::join)
        .hasCauseExactlyInstanceOf(RefusedException.class);
  }

  @Test
  void future_thatIsCancelled_endsItsWait() throws InterruptedException {
    CompletableFuture<Thread> waiter = new CompletableFuture<>();
    CompletableFuture<Boolean> future =
        AsyncCall.start(
            () -> {
              waiter.complete(Thread.currentThread());
              return new CountDownLatch(1).await(1, TimeUnit.HOURS);
            });
    Thread waiting = waiter.join();

    future.cancel(false);

    assertThat(waiting.join(LIMIT)).isTrue();
  }

  @Test
  void submit_sendsTheToken_andOnlyTheFieldsThatAreSet() {
    answerTask("t", "running");

    assertThat(client.submit(TASK.withRetries(2)).hasEnded()).isFalse();

    assertThat(node.targets()).containsExactly("POST /v1/tasks?wait=0ms");
    assertThat(node.requests.getFirst().authorization()).isEqualTo("Bearer secret");
    assertThat(Json.literal(node.requests.getFirst().body()))
        .isEqualTo(
            Json.literal(
                """
                {"id": "t", "kind": "run-component", "component": "books", "versions": "*",
                 "operation": "count", "input": "/w==", "options": {"retries": "2"}}
                """));
  }

  @Test
  void run_repeatsAnUndecidedSubmission_andThenOnlyWaits() {
    node.refuse(ApiError.UNAVAILABLE);
    answerTask("t", "running");
    node.refuse(ApiError.OVERLOADED);
    answerTask("t", "succeeded");

    assertThat(client.run(TASK, LIMIT).hasSucceeded()).isTrue();

    String submit = "POST /v1/tasks?wait=20000ms";
    String wait = "GET /v1/tasks/t?wait=20000ms";
    assertThat(node.targets()).containsExactly(submit, submit, wait, wait);
    assertThat(node.requests.get(1)).isEqualTo(node.requests.get(0));
  }

  @Test
  void run_withReuse_waitsForTheIdThatTheFleetChose() {
    answerTask("chosen", "running");
    answerTask("chosen", "succeeded");

    assertThat(client.run(TASK.withOption("reuse", "true"), LIMIT).hasEnded()).isTrue();
    assertThat(node.targets().getLast()).startsWith("GET /v1/tasks/chosen?");
  }

  @Test
  void run_thatIsRefusedAfterItsSubmission_saysThatTheTaskMayRun() {
    answerTask("t", "running");
    node.refuse(ApiError.UNAUTHENTICATED);

    assertThatThrownBy(() -> client.run(TASK, LIMIT))
        .isInstanceOf(UndecidedException.class)
        .hasMessageContaining("task t may be running");
  }

  @Test
  void await_atItsLimit_returnsTheOpenTask_whichHasNoResult() {
    answerTask("t", "running");

    Task task = client.await(ID, Duration.ZERO);

    assertThatThrownBy(task::result).hasMessage("task t is running: why");
  }

  @Test
  void task_ofALaterVersion_hasItsBinaryResult_andKeepsUnknownFacts() {
    node.answer(
        "{'name': 't', 'facts': {'state': 'succeeded', 'result-base64': '/w==', 'new': 7}}");

    Task task = client.task(ID).orElseThrow();

    assertThat(task.result()).containsExactly(-1);
    assertThat(task.outputs()).isEmpty();
    assertThat(task.json().at("/facts/new").asInt()).isEqualTo(7);
  }

  @Test
  void task_isEmptyOnlyIfTheFleetHasNone() {
    node.refuse(ApiError.NOT_FOUND);
    node.refuse(ApiError.FORBIDDEN);
    node.answer(404, "<html>a proxy's page</html>");

    assertThat(client.task(ID)).isEmpty();
    assertThatThrownBy(() -> client.task(ID)).isExactlyInstanceOf(RefusedException.class);
    assertThatThrownBy(() -> client.task(ID))
        .isInstanceOf(UndecidedException.class)
        .hasMessageContaining("status 404");
  }

  @ParameterizedTest
  @EnumSource
  void error_keepsItsCode_andIsUndecidedIfTheNodeIsAtFault(ApiError error) {
    node.refuse(error);

    assertThatExceptionOfType(RefusedException.class)
        .isThrownBy(() -> client.cancel(ID))
        .isExactlyInstanceOf(
            error.status() >= 500 ? UndecidedException.class : RefusedException.class)
        .withMessageContaining("the reason")
        .matches(error::caused);
    assertThat(node.targets()).containsExactly("POST /v1/tasks/t/cancel");
  }

  @Test
  void submitAll_whoseSecondRequestIsRefused_saysThatSomeWereSubmitted() {
    node.answer("{'tasks': [{'id': 't', 'state': 'submitted'}]}");
    node.refuse(ApiError.FORBIDDEN);

    assertThatThrownBy(
            () -> client.submitAll(Collections.nCopies(TasksApi.MAX_BATCH_TASKS + 1, TASK)))
        .isInstanceOf(UndecidedException.class)
        .hasMessageContaining("were submitted, then: the reason");
  }

  @Test
  void list_continuesPastAnEmptyPage_withItsFilters() {
    node.answer("{'items': [{'name': 'a'}], 'next': '1'}");
    node.answer("{'items': [], 'next': '2'}");
    node.answer("{'items': [{'name': 'b'}]}");

    assertThat(client.list(ResourceKind.TASKS, Map.of("state", "failed")).map(Resource::name))
        .containsExactly("a", "b");
    assertThat(node.targets().getLast()).isEqualTo("GET /v1/tasks?limit=500&state=failed&cursor=2");
  }

  @Test
  void log_continuesAfterTheLastIndex() {
    node.answer("{'items': [{'facts': {'line': 'one'}}], 'next': 7, 'more': true}");
    node.answer("{'items': [{'facts': {'line': 'two'}}], 'next': 8}");

    assertThat(client.log(ID, LogQuery.ALL).map(TasksApi.LogLineFacts::line))
        .containsExactly("one", "two");
    assertThat(node.targets().getLast()).contains("after=7");
  }

  @Test
  void followLog_whoseStreamBreaksOff_doesNotPassAsComplete() {
    node.answer(": a comment\n\ndata: {'name': '1', 'facts': {'line': 'é'}}\n\n");
    List<String> lines = new ArrayList<>();

    assertThatThrownBy(() -> client.followLog(ID, lines::add))
        .isInstanceOf(UndecidedException.class);
    assertThat(lines).containsExactly("é");
  }

  @Test
  void context_thatIsDamaged_isRefusedWithoutItsToken(@TempDir Path folder) throws IOException {
    Files.writeString(
        Files.createDirectory(folder.resolve("contexts")).resolve("a.json"),
        "{\"token\": hunter2}");

    assertThatThrownBy(() -> ContextFiles.client(folder, "a"))
        .hasMessageContaining("mycelium login")
        .hasMessageNotContaining("hunter2")
        .hasNoCause();
  }
}
