package io.mycelium.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Openness;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.task.NetworkTask;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.distribution.Digest;
import io.mycelium.node.api.actors.PlannedFiles;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Neither the archive nor the retention of files takes what a job still needs. */
final class NeedsOfJobsTest {
  private static final Submitter ADA = new Submitter("ada", "OPERATOR", "");
  private static final TaskFile INPUT = new TaskFile("in", 1, Digest.of(new byte[] {1}));
  private static final TaskFile OUTPUT = new TaskFile("out", 1, Digest.of(new byte[] {2}));
  private static final NetworkTask BODY =
      new NetworkTask.RunComponent(
          new ComponentId("c"),
          VersionRange.ANY,
          new Work(
              "run",
              new byte[0],
              Work.Requirements.NONE,
              new Work.OnCutOff.Stop(),
              Duration.ofHours(1),
              List.of(INPUT),
              TaskOptionTable.scheduling(Map.of("after", "first"))));

  @Test
  void openAndFailedJobs_keepTheirTasksAndFiles(@TempDir Path directory) {
    JobEvent submitted =
        new JobEvent.Submitted(
            new JobPlan(BODY, List.of(new JobPlan.Page(INPUT.digest(), 2, 0)), 2),
            ADA,
            Instant.EPOCH);
    try (JournalServer server = JournalServer.start(directory.resolve("journal"), 0);
        JournalStore store = JournalStores.open(server.connectionFile())) {
      write(
          store,
          "Job|open",
          JobActor.EVENTS,
          List.of(submitted, new JobEvent.ItemsEnded(List.of(0), List.of())));
      write(
          store,
          "Job|failed",
          JobActor.EVENTS,
          List.of(
              submitted,
              new JobEvent.ItemsEnded(List.of(0), List.of(new JobEvent.Failure(1, "no")))));
      write(
          store,
          "Task|job.open.1",
          TaskActor.EVENTS,
          List.of(
              new TaskEvent.Succeeded(1, new byte[0], new AttemptFiles(List.of(OUTPUT), null))));
      TasksOfJobs needed = new TasksOfJobs(store.reader());

      assertThat(
              Stream.of(
                  "first", "other", "job.open.1", "job.failed.1", "job.failed.2", "job.none.1"))
          .filteredOn(task -> needed.contains("Task|" + task))
          .containsExactly("first", "job.open.1", "job.failed.2");
      assertThat(
              new PlannedFiles(store.reader(), Duration.ofDays(14), InstantSource.system())
                  .and(Set.of()))
          .contains(Set.of(INPUT.digest(), OUTPUT.digest()));
    }
  }

  private static <E> void write(
      JournalStore store, String id, EventCodec<E> codec, List<E> events) {
    Audited<String> head = Audited.empty(id, "");
    for (E event : events) {
      Envelope next =
          head.seal(
              codec.encode(event),
              HybridTime.next(Instant.EPOCH, head.time()),
              1,
              ADA.cause("test"));
      var _ = store.events().append(List.of(NewEvent.sealed(next, "E")), Openness.OPENED).join();
      head = Audited.at(next, "");
    }
  }
}
