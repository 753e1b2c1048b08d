package io.mycelium.actors.task;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.task.body.BodyDigest;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The entity of a task that was submitted while erasure was on. */
final class ErasableTaskTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final NetworkTask BODY = body("the input");

  private final TestProbe<RunnerCommand> runner = ACTORS.createTestProbe();
  private final MemoryKeys keys = new MemoryKeys();
  private final List<Envelope> stored = new ArrayList<>();
  private final EventSourcedBehaviorTestKit<TaskCommand, Envelope, Audited<TaskState>> task =
      AuditedKit.run(
          ACTORS,
          TaskActor.create(
              Tasks.TASK,
              new TaskPorts(
                  new RecordingEntities(),
                  new FakeFleet(Tasks.fleetOf(1)),
                  Tasks.queue(10),
                  InstantSource.fixed(Instant.EPOCH),
                  () -> 0,
                  TaskSettings.DEFAULTS,
                  _ -> {},
                  TaskObserver.NONE,
                  UnaryOperator.identity(),
                  keys,
                  AwaitedJobs.NONE,
                  AdoptionPorts.NONE),
              ACTORS.createTestProbe(ClusterSharding.ShardCommand.class).ref()));

  private static final class MemoryKeys implements TaskKeys {
    final Map<TaskId, byte[]> held = new ConcurrentHashMap<>();
    final AtomicInteger failures = new AtomicInteger();

    @Override
    public CompletionStage<Optional<byte[]>> find(TaskId id, boolean orCreate) {
      if (failures.getAndDecrement() > 0) {
        return CompletableFuture.failedStage(new IllegalStateException("the store is away"));
      }
      if (orCreate) {
        held.putIfAbsent(id, "k".repeat(TaskCipher.KEY_BYTES).getBytes(UTF_8));
      }
      return CompletableFuture.completedStage(Optional.ofNullable(held.get(id)));
    }

    @Override
    public CompletionStage<?> destroy(TaskId id) {
      held.remove(id);
      return CompletableFuture.completedStage(id);
    }
  }

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void clear() {
    task.clear();
  }

  private static NetworkTask body(String input) {
    return Tasks.search(Tasks.work("search").withInput(input.getBytes(UTF_8)));
  }

  private TaskReply ask(Function<ActorRef<TaskReply>, TaskCommand> command) {
    TestProbe<TaskReply> reply = ACTORS.createTestProbe();
    stored.addAll(task.runCommand(command.apply(reply.ref())).events());
    return reply.receiveMessage();
  }

  private TaskReply submit(NetworkTask body) {
    return ask(to -> new TaskCommand.Submit(body, Tasks.CAUSE, to, true));
  }

  private TaskReply.Description described() {
    return (TaskReply.Description) ask(TaskCommand.Describe::new);
  }

  private void run(RunnerReport end) {
    assertThat(submit(BODY)).isInstanceOf(TaskReply.Accepted.class);
    Lease lease = Tasks.lease(1, Tasks.node(1), Tasks.SEARCH);
    task.runCommand(new TaskCommand.FromInstance(new LeaseReply.Granted(lease, runner.ref())));
    assertThat(runner.expectMessageClass(RunnerCommand.Start.class).input())
        .asString(UTF_8)
        .isEqualTo("the input");
    stored.addAll(task.runCommand(new TaskCommand.FromRunner(end)).events());
  }

  @Test
  void content_isInNoEvent_butIsDescribedAfterARecovery() {
    run(new RunnerReport.Succeeded(Tasks.TASK, 1, "the result".getBytes(UTF_8), null));
    task.restart();

    assertThat(described().result()).asString(UTF_8).isEqualTo("the result");
    assertThat(described().body()).isEqualTo(BODY);
    assertThat(stored)
        .isNotEmpty()
        .noneMatch(
            event -> new String(event.encoded(), UTF_8).matches("(?s).*the (input|result).*"));
    assertThat(((TaskState.Known) task.getState().state()).order())
        .matches(
            order -> !order.body().equals(BODY) && !order.bodyDigest().equals(BodyDigest.of(BODY)));
  }

  @Test
  void submit_repeated_tellsTheSameInputFromAnotherOfItsLength() {
    assertThat(submit(BODY)).isInstanceOf(TaskReply.Accepted.class);
    task.restart();

    assertThat(ask(to -> new TaskCommand.Submit(BODY, Tasks.CAUSE, to)))
        .isInstanceOf(TaskReply.Accepted.class);
    assertThat(submit(body("THE INPUT"))).isInstanceOf(TaskReply.Refused.class);
  }

  @Test
  void erase_ofAFailedTask_leavesItsCode_andRefusesToRunItAgain() {
    run(new RunnerReport.Failed(Tasks.TASK, 1, "[no-customer] Ada is unknown", null));
    assertThat(described().detail()).isEqualTo("[no-customer] Ada is unknown");
    assertThat(stored).noneMatch(event -> new String(event.encoded(), UTF_8).contains("Ada is"));

    assertThat(ask(TaskCommand.Erase::new)).isInstanceOf(TaskReply.Description.class);
    task.restart();

    assertThat(keys.held).isEmpty();
    assertThat(described())
        .returns(TaskReply.Content.ERASED, TaskReply.Description::content)
        .returns("[no-customer] its message is encrypted", TaskReply.Description::detail)
        .returns(body(""), TaskReply.Description::body);
    assertThat(
            List.of(submit(BODY), ask(to -> new TaskCommand.Retry(Cause.of("bob", "retry"), to))))
        .allMatch(
            reply ->
                reply instanceof TaskReply.Refused refused
                    && refused.text().contains("was erased"));
  }

  @Test
  void withdrawal_beforeTheSubmission_storesNoPlainInput_andTheSubmissionRepeatsIt() {
    var _ = ask(to -> new TaskCommand.Withdraw(BODY, Tasks.CAUSE, to, true));
    task.restart();

    assertThat(submit(BODY)).isInstanceOf(TaskReply.Accepted.class);
    assertThat(described())
        .returns(TaskReply.Phase.CANCELLED, TaskReply.Description::phase)
        .returns(TaskReply.Content.ERASABLE, TaskReply.Description::content)
        .returns(BODY, TaskReply.Description::body);
  }

  @Test
  void withdrawal_beforeARetry_makesTheRetryARepetition() {
    run(new RunnerReport.Failed(Tasks.TASK, 1, "[no-customer] Ada is unknown", null));
    Cause retry = Cause.of("bob", "job");

    var _ = ask(to -> new TaskCommand.Withdraw(BODY, retry, to, true));
    var _ = ask(to -> new TaskCommand.Retry(retry, to));

    assertThat(described().phase()).isEqualTo(TaskReply.Phase.CANCELLED);
  }

  @Test
  void failure_reachesItsJobAsACode() {
    run(new RunnerReport.Failed(Tasks.TASK, 1, "[no-customer] Ada is unknown", null));

    assertThat(Launch.of(described()).reason()).isEqualTo("[no-customer] see its task");
  }

  @Test
  void erase_ofAnOpenTask_keepsItsKey() {
    var _ = submit(BODY);

    assertThat(((TaskReply.Description) ask(TaskCommand.Erase::new)).content())
        .isEqualTo(TaskReply.Content.ERASABLE);
    assertThat(keys.held).hasSize(1);
  }

  @Test
  void recovery_whileTheStoreFails_waitsForTheKey_andCancelsOnlyIfItIsGone() {
    var _ = submit(BODY);
    keys.failures.set(1);
    task.restart();
    assertThat(described().hasEnded()).isFalse();

    keys.held.clear();
    task.restart();

    assertThat(described().phase()).isEqualTo(TaskReply.Phase.CANCELLED);
  }
}
