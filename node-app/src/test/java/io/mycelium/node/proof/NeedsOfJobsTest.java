package io.mycelium.node.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.step.StepLogActor;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.audit.proof.TasksOfJobs;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileDecisions;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.node.reference.ReferenceReader;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import io.mycelium.runtime.event.Openness;
import io.mycelium.runtime.lifecycle.Lease;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Neither the archive nor the retention of files takes what a job still needs. */
final class NeedsOfJobsTest {
  private static final Submitter ADA = new Submitter("ada", "OPERATOR", "");
  private static final TaskFile INPUT = new TaskFile("in", 1, Digest.of(new byte[] {1}));
  private static final TaskFile OUTPUT = new TaskFile("out", 1, Digest.of(new byte[] {2}));
  private static final byte[] RESULT = {3};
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
      write(store, "Task|job.open.1", TaskActor.EVENTS, success(new TaskId("job.open.1"), OUTPUT));
      TasksOfJobs needed = new TasksOfJobs(store.reader());

      assertThat(
              Stream.of(
                  "first", "other", "job.open.1", "job.failed.1", "job.failed.2", "job.none.1"))
          .filteredOn(task -> needed.contains("Task|" + task))
          .containsExactly("first", "job.open.1", "job.failed.2");
      assertThat(needed(store, _ -> new byte[0])).contains(Set.of(INPUT.digest(), OUTPUT.digest()));
      assertThat(needed(store, _ -> new byte[0], /* withResults= */ true))
          .contains(Set.of(INPUT.digest(), OUTPUT.digest(), Digest.of(RESULT)));
    }
  }

  @Test
  void openRun_keepsTheListedOutputsOfItsSteps_andNothingExpiresWhileAListCanNotBeRead(
      @TempDir Path directory) {
    AtomicReference<byte[]> content = new AtomicReference<>();
    TaskFile list = ListedFiles.pack(List.of(OUTPUT), 0, content::set).getFirst();
    TaskId step = TaskOrigin.Step.idOf(INPUT.digest(), 1);
    try (JournalServer server = JournalServer.start(directory.resolve("journal"), 0);
        JournalStore store = JournalStores.open(server.connectionFile())) {
      write(store, "Task|run", TaskActor.EVENTS, List.of(submission(new TaskId("run"))));
      write(store, "Task|" + step, TaskActor.EVENTS, success(step, list));
      List<StepsRecorded.Item> items = List.of(new StepsRecorded.Item("", step.value(), "reused"));
      write(
          store,
          "StepLog|run",
          StepLogActor.EVENTS,
          List.of(
              new StepsRecorded(
                  1,
                  "",
                  List.of(
                      new StepsRecorded.Step(
                          "a", List.of(), "c@1.0.0", "run", "done", 1, "", items)))));

      assertThat(needed(store, _ -> Objects.requireNonNull(content.get())))
          .contains(Set.of(INPUT.digest(), list.digest(), OUTPUT.digest()));
      assertThat(
              needed(
                  store,
                  _ -> {
                    throw new FileStoreException(
                        FileStoreException.Reason.UNAVAILABLE, "start node-2");
                  }))
          .isEmpty();
    }
  }

  private static TaskEvent submission(TaskId task) {
    return new TaskEvent.Submitted(
        task,
        new NetworkTask.RunComponent(
            new ComponentId("c"), VersionRange.ANY, BODY.work().with(Scheduling.NONE)),
        INPUT.digest(),
        ADA.cause("submit").withTask(task));
  }

  private static Optional<Set<Digest>> needed(
      JournalStore store, Function<StoredFile, byte[]> lists) {
    return needed(store, lists, /* withResults= */ false);
  }

  private static Optional<Set<Digest>> needed(
      JournalStore store, Function<StoredFile, byte[]> lists, boolean withResults) {
    return new ReferenceReader(
            store.reader(),
            PlanKeys.of(new KeyRecords(store.records())),
            lists,
            _ -> true,
            _ -> false)
        .ofOpenWork()
        .map(all -> all.files(reason -> withResults || FileDecisions.needsCopy(reason)));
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

  private static List<TaskEvent> success(TaskId task, TaskFile output) {
    NodeId node = new NodeId(INPUT.digest().hex());
    Lease lease = new Lease(task, 1, node, new ComponentId("c"), Version.parse("1.0.0"), 1, 1, 1);
    return List.of(
        submission(task),
        new TaskEvent.Placed(1, node, 1, List.of()),
        new TaskEvent.Running(1, List.of(lease)),
        new TaskEvent.Succeeded(1, RESULT, new AttemptFiles(List.of(output), null)));
  }
}
