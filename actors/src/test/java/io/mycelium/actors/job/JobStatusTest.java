package io.mycelium.actors.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.job.JobState.Status;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The status of a job of three items that run one at a time. */
final class JobStatusTest {
  private static final Launch SUCCEEDED = new Launch(Launch.Status.SUCCEEDED, "");
  private static final Launch FAILED = Launch.failed("no");

  private JobState job = Jobs.submitted(3, 1);

  private void end(Launch... launches) {
    for (Launch launch : launches) {
      apply(JobDecisions.collect(job, Map.of(job.items().open().getFirst(), launch)));
    }
  }

  private void apply(List<JobEvent> events) {
    events.forEach(event -> job = job.after(event));
  }

  private List<Status> items() {
    return IntStream.range(0, 3).mapToObj(job::statusOf).toList();
  }

  @Test
  void job_withAFailedItem_runsTheOthers_andThenHasFailed() {
    end(FAILED);
    assertThat(job.status()).isEqualTo(Status.RUNNING);
    assertThat(items()).containsExactly(Status.FAILED, Status.RUNNING, Status.WAITING);

    end(SUCCEEDED, SUCCEEDED);
    assertThat(job.status().text()).isEqualTo("failed");
    assertThat(job.tally()).isEqualTo("2 of 3 items succeeded, 1 failed");
  }

  @Test
  void job_thatIsCancelled_waitsForItsOpenItem_andStartsNoOther() {
    apply(JobDecisions.cancel(job, Jobs.ADA).events());
    assertThat(job.status()).isEqualTo(Status.CANCELLING);

    end(SUCCEEDED);
    assertThat(job.status()).isEqualTo(Status.CANCELLED);
    assertThat(items()).containsExactly(Status.SUCCEEDED, Status.WAITING, Status.WAITING);
  }

  @Test
  void retry_byAnotherPrincipal_runsTheFailedItemsInTheirName() {
    Submitter bob = new Submitter("bob", "OPERATOR", "second");
    end(FAILED, FAILED, SUCCEEDED);
    assertThat(job.submitter()).isEqualTo(Jobs.ADA);

    apply(JobDecisions.retry(job, new JobEvent.Retried(bob, null, null)).events());
    assertThat(job.submitter()).isEqualTo(bob);
    assertThat(items()).containsExactly(Status.RUNNING, Status.WAITING, Status.SUCCEEDED);
  }
}
