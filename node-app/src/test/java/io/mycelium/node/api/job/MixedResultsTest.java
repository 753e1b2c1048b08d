package io.mycelium.node.api.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.node.api.entity.TimedJournal;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

final class MixedResultsTest {
  private static final JobName JOB = new JobName("sweep");
  private static final ComponentId APP = new ComponentId("app");
  private static final NodeId NODE = new NodeId("a".repeat(NodeId.LENGTH));
  private static final Digest DIGEST = Digest.of(new byte[0]);
  private static final NetworkTask BODY =
      new NetworkTask.RunComponent(
          APP,
          VersionRange.ANY,
          new Work(
              "main",
              new byte[0],
              Work.Requirements.NONE,
              new Work.OnCutOff.Stop(),
              Duration.ofHours(1)));

  private final TimedJournal journal = new TimedJournal();
  private JobState job = JobState.EMPTY;

  @Test
  void release_ofOnlyAMiddleItem_isNamed() {
    run("1.0.0", "2.0.0", "1.0.0");

    assertThat(warnings()).singleElement().asString().contains("app@1.0.0, app@2.0.0");
  }

  @Test
  void secret_isNamed_onlyIfItChangedWhileItemsRan() {
    setSecret("app/before", 5);
    setSecret("app/token", 15);
    setSecret("apple/other", 15);
    setSecret("app/after", 40);
    run("1.0.0", "1.0.0");

    assertThat(warnings())
        .singleElement()
        .asString()
        .contains("app/token")
        .doesNotContain("app/before", "apple", "app/after");
  }

  @Test
  void slowComparison_isAWarning_andGoesOn() {
    JobComparisons comparisons = new JobComparisons(Duration.ZERO);
    CompletableFuture<List<String>> result = new CompletableFuture<>();
    assertThat(comparisons.of(JOB, 1, result::join).toString()).contains("not compared yet");

    result.complete(List.of("mixed"));
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> comparisons.of(JOB, 1, List::of).contains("mixed"));
  }

  private List<String> warnings() {
    return new MixedResults(journal, new JobComparisons(Duration.ofMinutes(1)))
        .warnings(JOB, job, JOB::task);
  }

  private void setSecret(String key, long hour) {
    journal.write(
        KeyValueActor.KEY.name() + "|core:secrets",
        hour,
        KeyValueActor.EVENTS.encode(new KeyValueEvent.Put(key, new byte[1], 1)));
  }

  /** The items run at the hours 10, 20 and so on. */
  private void run(String... versions) {
    JobPlan plan = new JobPlan(BODY, List.of(new JobPlan.Page(DIGEST, versions.length, 0)), 1);
    store(0, new JobEvent.Submitted(plan, new Submitter("ada", "ADMIN", ""), TimedJournal.START));
    for (int item = 0; item < versions.length; item++) {
      TaskId task = JOB.task(item);
      long hour = 10 * (item + 1L);
      Lease lease = new Lease(task, 1, NODE, APP, Version.parse(versions[item]), 1, 1, 1);
      for (TaskEvent event :
          List.of(
              new TaskEvent.Submitted(task, BODY, DIGEST, Cause.of("ada", "test")),
              new TaskEvent.Placed(1, NODE, 1, List.of()),
              new TaskEvent.Running(1, List.of(lease)),
              new TaskEvent.Succeeded(1, new byte[0]))) {
        journal.write(TaskActor.KEY.name() + "|" + task, hour, TaskActor.EVENTS.encode(event));
      }
      store(hour, new JobEvent.ItemsEnded(List.of(item), List.of()));
    }
  }

  private void store(long hour, JobEvent event) {
    job = job.after(event);
    journal.write(JobActor.KEY.name() + "|" + JOB, hour, JobActor.EVENTS.encode(event));
  }
}
