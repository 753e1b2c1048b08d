package io.mycelium.actors.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Payload;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.exec.KilledMarker;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class JobDecisionsTest {
  private static final String STORED_BATCH =
      "{\"request\":\"r\",\"timeLimitMs\":9,\"input\":\"Ag==\",\"items\":[{\"number\":1,\"input\":\"AQ==\"},{\"number\":2}]}";

  private static final Launch SUCCEEDED = new Launch(Launch.Status.SUCCEEDED, "");

  private static JobState after(JobState state, List<JobEvent> events) {
    JobState next = state;
    for (JobEvent event : events) {
      next = next.after(event);
    }
    return next;
  }

  @Test
  void submission_withAWebhook_isReadBack() {
    JobPlan plain = Jobs.plan(1, 1);
    JobEvent told =
        new JobEvent.Submitted(
            new JobPlan(plain.template(), plain.pages(), 1, "ops"), Jobs.ADA, Instant.EPOCH);
    Payload stored = JobActor.EVENTS.encode(told);

    assertThat(stored.version()).isEqualTo(2);
    assertThat(JobActor.EVENTS.decode(stored)).isEqualTo(told);
    assertThat(JobActor.STATES.encode(JobState.EMPTY.after(told)).version()).isEqualTo(2);
  }

  @Test
  void items_underFailuresCancelsAndRetries_succeedOnceEach() {
    for (long seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      int total = random.nextInt(1, 40);
      JobPlan plan =
          inBatches(
              Jobs.plan(total, random.nextInt(1, 8)), seed < 100 ? null : random.nextInt(2, 9));
      JobState job = JobState.EMPTY.after(new JobEvent.Submitted(plan, Jobs.ADA, Instant.EPOCH));
      List<Integer> succeeded = new ArrayList<>();
      for (int step = 0; job.status() != JobState.Status.SUCCEEDED; step++) {
        List<Integer> open = job.items().open();
        assertThat(open).as("seed %d", seed).isSorted().doesNotHaveDuplicates();
        assertThat(open.stream().map(plan::firstOfBatch).distinct())
            .hasSizeLessThanOrEqualTo(plan.parallel());
        assertThat(job.items().reached()).isIn(total, plan.firstOfBatch(job.items().reached()));
        if (open.isEmpty()) {
          job =
              after(
                  job,
                  JobDecisions.retry(
                          job,
                          new JobEvent.Retried(
                              new Submitter("bob", "ADMIN", "r" + step), null, null))
                      .events());
        } else if (random.nextInt(20) == 0) {
          job = after(job, JobDecisions.cancel(job, Jobs.ADA).events());
        } else {
          int item = open.get(random.nextInt(open.size()));
          boolean succeeds = random.nextBoolean() && succeeded.add(item);
          List<JobEvent> events =
              JobDecisions.collect(job, Map.of(item, succeeds ? SUCCEEDED : Launch.failed("no")));
          job = after(job, events);
          assertThat(events.contains(new JobEvent.Ended())).isEqualTo(!job.isOpen());
          assertThat(job.statusOf(item))
              .isEqualTo(succeeds ? JobState.Status.SUCCEEDED : JobState.Status.FAILED);
        }
        assertThat(job.items().succeeded()).as("seed %d", seed).isEqualTo(succeeded.size());
      }
      assertThat(succeeded).as("seed %d", seed).hasSize(total).doesNotHaveDuplicates();
    }
  }

  @Test
  void state_of100000FailedItems_staysSmall() {
    JobState job = Jobs.submitted(100_000, 1_000);
    Launch failed = Launch.failed("😀".repeat(1_000));
    List<JobEvent> events = List.of();
    while (job.isOpen()) {
      events =
          JobDecisions.collect(
              job,
              job.items().open().stream().collect(Collectors.toMap(item -> item, _ -> failed)));
      job = after(job, events);
    }
    assertThat(job.failed()).isEqualTo(100_000);
    assertThat(JobActor.STATES.encode(job).bytes()).hasSizeLessThan(25_000);
    assertThat(JobActor.EVENTS.encode(events.getFirst()).bytes())
        .hasSizeLessThan(Payload.MAX_BYTES);
  }

  @Test
  void requests_areRepeatable_andRefusedInTheWrongState() {
    JobState open = Jobs.submitted(1, 1);
    JobState failed = after(open, JobDecisions.collect(open, Map.of(0, Launch.failed("no"))));
    JobState retried =
        after(
            failed,
            JobDecisions.retry(failed, new JobEvent.Retried(Jobs.ADA, null, null)).events());

    assertThat(JobDecisions.retry(retried, new JobEvent.Retried(Jobs.ADA, null, null)))
        .isEqualTo(JobDecisions.Verdict.of());
    assertThat(JobDecisions.retry(open, new JobEvent.Retried(Jobs.ADA, null, null)).refusal())
        .contains("has not ended");
    assertThat(JobDecisions.cancel(failed, Jobs.ADA).refusal()).contains("has ended");
    assertThat(
            JobDecisions.submit(
                    open, new JobEvent.Submitted(Jobs.plan(2, 1), Jobs.ADA, Instant.EPOCH))
                .refusal())
        .contains("another name");
  }

  @Test
  void resize_leavesFixedSmallAndCancelledJobs() {
    JobState cancelled = Jobs.submitted(99, 0).after(new JobEvent.CancelRequested(Jobs.ADA));

    assertThat(List.of(JobState.EMPTY, Jobs.submitted(99, 16), Jobs.submitted(9, 0), cancelled))
        .allMatch(job -> JobDecisions.resize(job, _ -> 50, true).isEmpty());
  }

  @Test
  void resize_widensASmallFleetsJob_onlyWhileItsItemsAreShort() {
    JobState job = Jobs.submitted(999, 0);
    JobState wide = after(job, JobDecisions.resize(job, _ -> 2, true));

    assertThat(wide.items().open()).hasSize(128);
    assertThat(JobDecisions.resize(wide, _ -> 2, false)).containsExactly(new JobEvent.Resized(16));
    assertThat(JobDecisions.resize(wide, _ -> 99, true)).containsExactly(new JobEvent.Resized(198));
  }

  @Test
  void widestJob_hasTheNewVersion_andRecordsItsFailuresInParts() {
    JobState job = Jobs.submitted(100_000, 0);
    job = after(job, JobDecisions.resize(job, _ -> 1_000_000, false));
    Launch failed = Launch.failed("no");
    Map<Integer, Launch> ends =
        job.items().open().stream().collect(Collectors.toMap(item -> item, _ -> failed));
    Payload stored = JobActor.STATES.encode(job);

    assertThat(ends).hasSize(6_400);
    assertThat(stored.version()).isEqualTo(2);
    assertThat(JobActor.STATES.decode(stored)).isEqualTo(job);
    assertThat(after(job, JobDecisions.collect(job, ends)).failed()).isEqualTo(1_000);
  }

  @Test
  void batch_keepsItsStoredForm() {
    Batch batch = Batch.of(STORED_BATCH.getBytes(UTF_8));

    assertThat(new JobName("j").batch(inBatches(Jobs.plan(9, 1), 5), 6).value())
        .isEqualTo("job.j.6-9");
    assertThat(batch.items().stream().map(batch::inputOf))
        .containsExactly(new byte[] {1}, new byte[] {2});
    assertThat(
            Batch.outcomes(
                "[{\"number\":7,\"result\":\"AQ==\"},{\"number\":8,\"failure\":\"no\"}]"
                    .getBytes(UTF_8)))
        .usingRecursiveComparison()
        .isEqualTo(
            List.of(new Batch.Outcome(7, new byte[] {1}, null), new Batch.Outcome(8, null, "no")));
  }

  @Test
  void jobWithBatches_isRepeatedByTheSameRequest_andANewOneOpensSingleItems() {
    JobPlan asked = inBatches(Jobs.plan(99, 3), 5);
    JobEvent.Submitted old = new JobEvent.Submitted(asked, Jobs.ADA, Instant.EPOCH);
    JobEvent.Submitted grouped = new JobEvent.Submitted(asked.grouped(), Jobs.ADA, Instant.EPOCH);

    assertThat(JobState.EMPTY.after(old).items().open()).hasSize(15);
    assertThat(JobState.EMPTY.after(grouped).items().open()).hasSize(3);
    assertThat(JobDecisions.submit(JobState.EMPTY.after(old), grouped).refusal()).isEmpty();
    assertThat(JobDecisions.submit(JobState.EMPTY.after(grouped), old).refusal()).isEmpty();
    assertThat(ItemPace.width(grouped.plan().template().work(), 1, true)).isEqualTo(10);
  }

  @Test
  void batch_withAResultOfAnOlderNode_hasNoOutcomes() {
    assertThat(List.of("", "text", "null", "[null]", "[{\"number\":1}]"))
        .allMatch(result -> Batch.outcomes(result.getBytes(UTF_8)).isEmpty());
  }

  @Test
  void batch_leavesAnItemWhoseProcessesWereKilled_toATaskOfItsOwn() {
    JobState job =
        JobState.EMPTY.after(
            new JobEvent.Submitted(inBatches(Jobs.plan(2, 1), 2), Jobs.ADA, Instant.EPOCH));
    NetworkTask template = job.plan().template();
    byte[] result =
        Batch.json(
            List.of(
                new Batch.Outcome(1, new byte[0], null), new Batch.Outcome(2, new byte[0], null)));
    TaskFile marker =
        new TaskFile(Batch.filePrefix(2) + KilledMarker.NAME, 0, Digest.of(new byte[0]));
    TaskReply.Description batch =
        new TaskReply.Description(
            new JobName("j").batch(job.plan(), 0),
            template.with(template.work().withInput(STORED_BATCH.getBytes(UTF_8))),
            TaskReply.Phase.SUCCEEDED,
            1,
            null,
            "",
            1,
            List.of(),
            List.of(),
            0,
            result,
            "",
            List.of(marker),
            List.of(),
            null,
            null,
            null,
            null,
            null);

    assertThat(BatchTasks.outcomes(batch, job)).containsOnlyKeys(0);
  }

  private static JobPlan inBatches(JobPlan plan, @Nullable Integer batch) {
    return plan.with(
        plan.template().with(plan.template().work().with(Scheduling.NONE.withBatch(batch))));
  }
}
