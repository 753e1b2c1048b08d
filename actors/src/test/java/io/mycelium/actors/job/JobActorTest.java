package io.mycelium.actors.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.Golden;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.event.RoundTrips;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class JobActorTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final Cause RETRY = Jobs.ADA.cause("retry");
  private static final JobName NAME = new JobName("books");
  private static final ItemPage PAGE =
      new ItemPage(
          List.of(
              new ItemPage.Item(
                  "a", new byte[] {1}, List.of(new TaskFile("a", 0, Digest.of(new byte[0]))))));

  private final RecordingEntities entities = new RecordingEntities();
  private final List<Integer> launched = new CopyOnWriteArrayList<>();
  private volatile long places;
  private volatile CompletableFuture<Launch> answer =
      CompletableFuture.completedFuture(Launch.OPEN);
  private final EventSourcedBehaviorTestKit<JobCommand, Envelope, Audited<JobState>> kit =
      AuditedKit.run(
          ACTORS,
          JobActor.create(
              NAME,
              new JobPorts(
                  entities,
                  _ ->
                      (_, item) -> {
                        launched.add(item);
                        return answer;
                      },
                  _ -> places,
                  InstantSource.fixed(Instant.parse("2027-01-01T00:00:00Z")),
                  Duration.ofDays(1)),
              ACTORS.<ClusterSharding.ShardCommand>createTestProbe().ref()));

  @BeforeEach
  void emptyJournal() {
    kit.clear();
    launched.clear();
  }

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  private void submit() {
    kit.<JobReply>runCommand(to -> new JobCommand.Submit(Jobs.plan(3, 2), Jobs.ADA, to));
    kit.runCommand(new JobCommand.Wake());
  }

  private JobState after(JobCommand command) {
    kit.runCommand(command);
    return kit.runCommand(new JobCommand.Wake()).state().state();
  }

  @Test
  void recovery_launchesOnlyTheOpenItemsAgain() {
    submit();
    var _ =
        after(
            new JobCommand.FromTask(
                new TaskReply.Description(
                    NAME.task(0),
                    Jobs.TASK,
                    TaskReply.Phase.SUCCEEDED,
                    1,
                    null,
                    "",
                    1,
                    List.of(),
                    null)));
    kit.restart();

    assertThat(launched).containsExactly(0, 1, 2, 1, 2);
  }

  @Test
  void shortItems_widenTheJob_withoutATick() {
    kit.<JobReply>runCommand(to -> new JobCommand.Submit(Jobs.plan(999, 0), Jobs.ADA, to));
    kit.runCommand(new JobCommand.Wake());

    for (int item = 0; item < 16; item++) {
      assertThat(described().state().parallel()).isEqualTo(16);
      var _ = after(new JobCommand.FromTask(Jobs.ended(NAME.task(item), Work.MAX_TIME_LIMIT, 5)));
    }

    assertThat(described().state().items().open()).hasSize(128);
  }

  @Test
  void failedItem_whoseTaskIsRetried_countsAgain_alsoAfterARecovery() {
    answer = CompletableFuture.completedFuture(Launch.failed("no"));
    kit.<JobReply>runCommand(to -> new JobCommand.Submit(Jobs.plan(1, 1), Jobs.ADA, to));
    assertThat(after(new JobCommand.Wake()).status()).isEqualTo(JobState.Status.FAILED);

    answer = CompletableFuture.completedFuture(Launch.OPEN);
    kit.<JobReply>runCommand(to -> new JobCommand.RetryItem(0, RETRY, to));
    kit.<JobReply>runCommand(to -> new JobCommand.RetryItem(0, RETRY, to));
    assertThat(kit.restart().state().state().retryOf(0)).contains(RETRY);
    kit.runCommand(new JobCommand.Wake());
    assertThat(described().state().status()).isEqualTo(JobState.Status.RUNNING);
    JobState ended =
        after(new JobCommand.FromTask(Jobs.ended(NAME.task(0), Work.MAX_TIME_LIMIT, 5)));

    assertThat(ended.tally()).isEqualTo("1 of 1 items succeeded, 0 failed");
    assertThat(ended.failures()).isEmpty();
    assertThat(ended.retryOf(0)).isEmpty();
    assertThat(launched).containsExactly(0, 0, 0);
  }

  @Test
  void openJobWithBatches_goesOnWithOneItemOfEachAtATime() {
    JobPlan plan = Jobs.plan(6, 2);
    JobPlan old = plan.with(Jobs.TASK.with(Jobs.TASK.work().with(Scheduling.NONE.withBatch(2))));
    kit.<JobReply>runCommand(to -> new JobCommand.Submit(old, Jobs.ADA, to));
    var _ = after(new JobCommand.Wake());
    assertThat(launched).containsExactly(0, 2);

    var _ = after(new JobCommand.FromTask(Jobs.ended(NAME.task(0), Work.MAX_TIME_LIMIT, 5)));

    assertThat(launched).containsExactly(0, 2, 1);
  }

  @Test
  void job_isBlocked_untilALaunchSucceeds() {
    answer = CompletableFuture.completedFuture(Launch.delayed("full"));
    submit();
    assertThat(described().blocked()).isTrue();

    answer = new CompletableFuture<>();
    var _ = after(new JobCommand.Tick());
    assertThat(described().blocked()).as("during the next launch").isTrue();

    answer.complete(Launch.OPEN);
    var _ = after(new JobCommand.Wake());
    assertThat(described().blocked()).isFalse();
  }

  private JobReply.Description described() {
    return (JobReply.Description) kit.<JobReply>runCommand(JobCommand.Describe::new).reply();
  }

  @Test
  void items_thatShareATask_areBothLaunchedAgainAtItsEnd() {
    Launch.Shared shared =
        new Launch.Shared(TaskOrigin.Step.idOf(Digest.of(new byte[0]), 1), false);
    answer = CompletableFuture.completedFuture(new Launch(Launch.Status.OPEN, "", shared));
    submit();
    answer = CompletableFuture.completedFuture(new Launch(Launch.Status.SUCCEEDED, "", shared));
    var _ = after(new JobCommand.FromTask(new TaskReply.Unknown(shared.task())));
    var _ = after(new JobCommand.Wake());

    assertThat(after(new JobCommand.Wake()).status()).isEqualTo(JobState.Status.SUCCEEDED);
    assertThat(launched).containsExactly(0, 1, 0, 1, 2);
  }

  @Test
  void width_withoutANumber_followsTheFleet_andIsRecovered() {
    places = 10;
    kit.<JobReply>runCommand(to -> new JobCommand.Submit(Jobs.plan(100, 0), Jobs.ADA, to));
    assertThat(launched).hasSize(20);

    places = 15;
    assertThat(after(new JobCommand.Tick()).parallel()).isEqualTo(30);
    assertThat(launched).hasSize(30);

    places = 0;
    JobState narrowed = after(new JobCommand.Tick());
    assertThat(narrowed.parallel()).isEqualTo(16);
    assertThat(narrowed.items().open()).hasSize(30);
    assertThat(kit.restart().state().state()).isEqualTo(narrowed);
  }

  @Test
  void launch_thatFailed_isRepeatedAtTheNextTick() {
    answer = CompletableFuture.failedFuture(new IllegalStateException("no answer"));
    submit();
    assertThat(launched).containsExactly(0, 1);
    answer = CompletableFuture.completedFuture(Launch.OPEN);

    assertThat(after(new JobCommand.Tick()).failed()).isZero();
    assertThat(launched).containsExactly(0, 1, 0, 1);
  }

  @Test
  void cancel_duringALaunch_followsTheSubmission() {
    answer = new CompletableFuture<>();
    submit();
    entities.clear();
    kit.<JobReply>runCommand(to -> new JobCommand.Cancel(Jobs.ADA, to));
    assertThat(entities.sent()).isEmpty();
    answer.complete(Launch.OPEN);
    var _ = after(new JobCommand.Wake());

    assertThat(entities.receivers(TaskCommand.Cancel.class))
        .containsOnly("job.books.1", "job.books.2");
    assertThat(launched).containsExactly(0, 1);
  }

  @Test
  void cancel_ofItemsWithoutATask_endsOnlyWithTheirWithdrawal() {
    submit();
    kit.<JobReply>runCommand(to -> new JobCommand.Cancel(Jobs.ADA, to));
    var _ = after(new JobCommand.FromTask(new TaskReply.Unknown(NAME.task(0))));
    assertThat(after(new JobCommand.FromTask(new TaskReply.Unknown(NAME.task(1)))).status())
        .isEqualTo(JobState.Status.CANCELLING);

    answer = CompletableFuture.completedFuture(Launch.failed("its task was cancelled"));
    var _ = after(new JobCommand.Tick());
    assertThat(after(new JobCommand.Wake()).status()).isEqualTo(JobState.Status.CANCELLED);
    assertThat(launched).containsExactly(0, 1, 0, 1);
  }

  @Test
  void eventsAndMessages_keepTheirForm() {
    JobEvent ended = new JobEvent.ItemsEnded(List.of(0), List.of(new JobEvent.Failure(1, "no")));
    JobState state =
        Jobs.submitted(3, 2).after(ended).after(new JobEvent.CancelRequested(Jobs.ADA));
    ActorRef<JobReply> to = ACTORS.<JobReply>createTestProbe().ref();

    Golden.verify(
        JobEvent.class,
        JobActor.EVENTS,
        List.of(
            Objects.requireNonNull(state.submitted()),
            ended,
            new JobEvent.CancelRequested(Jobs.ADA),
            new JobEvent.Ended(),
            new JobEvent.Resized(400),
            new JobEvent.ItemRetried(1, RETRY),
            new JobEvent.Retried(Jobs.ADA, null, null)));
    Golden.verify(
        JobActor.EVENTS,
        new JobEvent.ItemsEnded(List.of(0, 1), List.of(), 1, List.of(new JobEvent.Step(1, 2))));
    Golden.verify(
        JobActor.EVENTS,
        new JobEvent.Retried(
            Jobs.ADA,
            new Baseline(Version.parse("1.0.0"), false, List.of(), Map.of("c:a on all", "1")),
            null));
    Golden.verify(JobActor.STATES, state);
    Golden.verify(JobActor.STATES, state.after(new JobEvent.ItemRetried(1, RETRY)));
    Golden.verify(ItemPageActor.EVENTS, PAGE);
    Golden.verify(ItemPageActor.EVENTS, new ItemPage(PAGE.items(), "random"));
    RoundTrips.verify(
        ACTORS.system(),
        JobCommand.class,
        List.of(
            new JobCommand.Submit(state.plan(), Jobs.ADA, to),
            new JobCommand.Cancel(Jobs.ADA, to),
            new JobCommand.Retry(Jobs.ADA, to),
            new JobCommand.RetryItem(1, RETRY, to),
            new JobCommand.Describe(to),
            new JobCommand.Wake(),
            new JobCommand.Stop(),
            new JobCommand.Tick(),
            new JobCommand.FromTask(new TaskReply.Unknown(NAME.task(0)))));
    RoundTrips.verify(
        ACTORS.system(),
        JobReply.class,
        List.of(
            new JobReply.Unknown(),
            new JobReply.Refused("no"),
            new JobReply.Description(state, "full", true),
            new JobReply.PageStored()));
    RoundTrips.verify(
        ACTORS.system(),
        ItemPageCommand.class,
        List.of(
            new ItemPageCommand.Store(PAGE, false, Jobs.ADA.cause("store-items"), to),
            new ItemPageCommand.Stop()));
  }
}
