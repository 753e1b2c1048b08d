package io.mycelium.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.TaskJson;
import io.mycelium.fleet.routes.TasksApi.Submitted;
import io.mycelium.node.api.FakeFleet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The Java client against the real routes. */
final class FleetClientTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final TaskId ID = new TaskId("t1");
  private static final TaskSubmission TASK =
      TaskSubmission.of(ID, "text-search", "search", new byte[0]);

  private static final ApiToken TOKEN =
      new ApiToken(new Principal("ada", Role.OPERATOR), ApiToken.hash("secret"));

  private volatile boolean revoked;
  private final FakeFleet fleet = new FakeFleet();
  private final HttpApi api =
      HttpApi.start(
          new HttpSettings("127.0.0.1", 0, Set.of(), 64, 1),
          new Tokens(this::tokensOfThisThread),
          Routes.over(fleet.api()));
  private final FleetClient client = FleetClient.of(List.of(api.address()), "secret\n", "");

  /** Hides a revocation from the timer that would close the connection of a slow request. */
  private List<ApiToken> tokensOfThisThread() {
    return revoked && Thread.currentThread().isVirtual() ? List.of() : List.of(TOKEN);
  }

  @AfterEach
  void stop() {
    api.close();
  }

  @Test
  void run_afterADelay_hasTheOutcome() {
    CompletableFuture<Void> delayed = new CompletableFuture<>();
    fleet.delays(() -> delayed.complete(null));

    assertThat(client.run(TASK, LIMIT)).matches(Task::hasSucceeded);
    assertThat(delayed).isDone();
  }

  @Test
  void wait_thatIsNoneOrTooLong_isRefusedBeforeTheSubmission() {
    for (String wrong : List.of("soon", "6min", "-PT1S")) {
      assertThatThrownBy(
              () ->
                  client
                      .api()
                      .postIdempotent(
                          "/v1/tasks?wait=" + wrong, TaskJson.write(TASK).getBytes(UTF_8)))
          .isInstanceOfSatisfying(
              RefusedException.class, e -> assertThat(e.code()).isEqualTo("invalid"))
          .hasMessageContaining(wrong);
    }
    assertThat(client.task(ID)).isEmpty();
  }

  @Test
  void submitAll_beyondTheLimitsOfOneRequest_answersForEachTask_alsoWhenRepeated() {
    client.submit(TaskSubmission.of(new TaskId("t7"), "text-search", "index", new byte[0]));
    List<TaskSubmission> tasks =
        IntStream.range(0, 1_030)
            .mapToObj(
                i ->
                    TaskSubmission.of(
                        new TaskId("t" + i),
                        "text-search",
                        "search",
                        new byte[i < 20 ? 60_000 : 0]))
            .toList();

    List<Submitted> answers = client.submitAll(tasks);

    assertThat(answers)
        .extracting(Submitted::id)
        .isEqualTo(tasks.stream().map(task -> task.id().value()).toList());
    assertThat(answers)
        .filteredOn(answer -> !answer.wasAccepted())
        .containsExactly(new Submitted("t7", "", "conflict", "task t7 exists with another body"));
    assertThat(client.submitAll(tasks)).isEqualTo(answers);
    assertThat(fleet.submitted()).hasSameSizeAs(tasks);
  }

  @Test
  void batch_withAnInvalidTask_takesTheOthers_butAMalformedOneTakesNone() {
    assertThatThrownBy(() -> batch("{\"id\":\"a\"},{\"idd\":\"b\"}")).hasMessageContaining("'idd'");
    assertThatThrownBy(() -> batch("")).hasMessageContaining("has 0 tasks; send 1 to 1000");
    assertThatThrownBy(() -> batch("{\"id\":\"a\"},".repeat(1_000) + "{}"))
        .hasMessageContaining("has 1001 tasks");
    assertThat(fleet.submitted()).isEmpty();

    JsonNode answers = batch("{\"id\":\"no good\"},{\"id\":\"a\"}");

    assertThat(answers.at("/tasks/0/code").asText()).isEqualTo("invalid");
    assertThat(answers.at("/tasks/1/state").asText()).isEqualTo("succeeded");
  }

  @Test
  void submission_whoseTokenIsRevokedDuringItsDelay_storesNothing() {
    fleet.delays(() -> revoked = true);

    assertThatThrownBy(() -> client.submit(TASK)).hasMessageContaining("was revoked");
    assertThat(fleet.submitted()).isEmpty();
  }

  @Test
  void batch_whoseTokenIsRevoked_storesNoFurtherTask() {
    fleet.delays(() -> revoked = true);

    assertThat(client.submitAll(List.of(TASK)))
        .extracting(Submitted::code)
        .containsExactly("unauthenticated");
    assertThat(fleet.submitted()).isEmpty();
  }

  @Test
  void batches_beyondTheirLimit_areRefused_andOtherRequestsAreNot() throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(16);
    CompletableFuture<Void> released = new CompletableFuture<>();
    fleet.delays(
        () -> {
          begun.countDown();
          released.join();
        });
    List<CompletableFuture<List<Submitted>>> held =
        IntStream.range(0, 16)
            .mapToObj(
                _ ->
                    CompletableFuture.supplyAsync(
                        () -> client.submitAll(List.of(TASK)), Thread::startVirtualThread))
            .toList();
    try {
      assertThat(begun.await(30, TimeUnit.SECONDS)).isTrue();
      assertThatThrownBy(() -> client.submitAll(List.of(TASK)))
          .hasMessageContaining("16 concurrent batches");
      assertThat(client.list(ResourceKind.NODES, Map.of()).toList()).isNotEmpty();
    } finally {
      released.complete(null);
    }
    held.forEach(each -> assertThat(each.join()).hasSize(1));
    assertThat(client.submitAll(List.of(TASK))).hasSize(1);
  }

  private JsonNode batch(String tasks) {
    return client
        .api()
        .postIdempotent("/v1/task-batches", "{\"tasks\":[%s]}".formatted(tasks).getBytes(UTF_8));
  }

  @Test
  void list_ofSeveralPages_hasEachResourceOnce() {
    List<String> names = List.of("a", "b", "c", "d", "e");
    fleet.has(
        ResourceKind.KEYS, () -> names.stream().map(name -> new Resource(name, Map.of())).toList());

    assertThat(client.list(ResourceKind.KEYS, Map.of("limit", "2")).map(Resource::name))
        .isEqualTo(names);
  }

  @Test
  void context_thatIsMissing_namesTheLogin() {
    assertThatThrownBy(() -> FleetClient.ofContext("no-such-context"))
        .hasMessageContaining("mycelium login");
  }
}
