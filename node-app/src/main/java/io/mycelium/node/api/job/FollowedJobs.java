package io.mycelium.node.api.job;

import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.AwaitedJobs;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.FileLists;
import io.mycelium.api.FileNames;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.file.FileClaims;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.task.BatchedItems;
import io.mycelium.node.api.task.StoredTasks;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.StoredRow;
import io.mycelium.runtime.exec.KilledMarker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Waits for the jobs of the option {@code after-job}, and collects the outputs of their items. */
public final class FollowedJobs implements AwaitedJobs {
  private static final Duration WAIT = Duration.ofSeconds(15);
  private static final Duration POLL = Duration.ofMillis(250);

  /** The items of a dependent job ask one after the other, and share an answer for this long. */
  private static final Duration REMEMBERED = Duration.ofMinutes(1);

  private static final Duration WRITTEN_WITHIN = Duration.ofSeconds(1);

  /** More outputs are passed as lists, which leaves room for the task's own files. */
  private static final int MAX_DIRECT = FileNames.MAX_FILES / 4;

  private static final int READ_AT_ONCE = 8;

  private final JobQueries jobs;
  private final StoredTasks stored;
  private final FleetFiles files;
  private final JournalReader journal;
  private final Map<String, CompletableFuture<Optional<End>>> asked = new ConcurrentHashMap<>();
  private final Map<JobName, Collected> remembered = new ConcurrentHashMap<>();

  /** The outputs of a job, and the length of the log of erasures before they were collected. */
  private record Collected(List<TaskFile> outputs, long erasures) {}

  /** The port of one member. */
  public FollowedJobs(NodeContext context, FleetFiles files) {
    this.jobs = new JobQueries(new EntityClient(context.entities(), context.journal()), context);
    this.stored = new StoredTasks(context.journal());
    this.files = files;
    this.journal = context.journal();
  }

  @Override
  public CompletableFuture<Optional<End>> endOf(String job) {
    CompletableFuture<Optional<End>> answer = new CompletableFuture<>();
    CompletableFuture<Optional<End>> earlier = asked.putIfAbsent(job, answer);
    if (earlier != null) {
      return earlier;
    }
    Thread.startVirtualThread(() -> FileClaims.during(() -> complete(answer, job)));
    return answer;
  }

  /** Returns a moment after the answer, so that the files stay claimed until events name them. */
  private Optional<End> complete(CompletableFuture<Optional<End>> answer, String job) {
    Optional<End> end = Optional.empty();
    try {
      end = await(new JobName(job));
    } finally {
      asked.remove(job);
      answer.complete(end);
    }
    Deadline.pauseUnlessInterrupted(WRITTEN_WITHIN);
    return end;
  }

  private Optional<End> await(JobName name) {
    for (Deadline end = Deadline.after(WAIT); !end.isOver(); ) {
      try {
        JobState job = jobs.require(name);
        if (job.status() == JobState.Status.SUCCEEDED) {
          return Optional.of(new End(recentOutputs(name, job), ""));
        }
        if (!job.isOpen()) {
          return Optional.of(
              End.failed(
                  "job %s is %s (%s); run 'mycelium job retry %s', and then retry this task"
                      .formatted(name, job.status().text(), job.tally(), name)));
        }
      } catch (UnavailableException | JournalUnavailableException _) {
        // The next round asks again.
      } catch (FileStoreException e) {
        if (e.reason() != FileStoreException.Reason.UNAVAILABLE) {
          return unavailable(name, e);
        }
      } catch (RuntimeException e) {
        return unavailable(name, e);
      }
      Deadline.pauseUnlessInterrupted(POLL);
    }
    return Optional.empty();
  }

  private static Optional<End> unavailable(JobName job, RuntimeException why) {
    return Optional.of(
        End.unavailable(
            "the outputs of job %s can't become inputs: %s".formatted(job, why.getMessage())));
  }

  /** An erasure may have deleted the lists and results that were stored for an earlier answer. */
  private List<TaskFile> recentOutputs(JobName name, JobState job) {
    long erasures = journal.last(Erasure.ENTITY).map(StoredRow::sequenceNr).orElse(0L);
    Collected known = remembered.get(name);
    if (known != null && known.erasures() == erasures) {
      files.claims().addInputs(TaskFile.contents(known.outputs()));
      return known.outputs();
    }
    List<TaskFile> collected = outputs(name, job);
    remembered.put(name, new Collected(collected, erasures));
    CompletableFuture.delayedExecutor(REMEMBERED.toSeconds(), TimeUnit.SECONDS)
        .execute(() -> remembered.remove(name));
    return collected;
  }

  private List<TaskFile> outputs(JobName name, JobState job) {
    PlainItems reader = jobs.items(job.plan());
    BatchedItems batched = new BatchedItems(jobs.asking());
    List<TaskFile> all =
        IntStream.range(0, job.plan().items())
            .boxed()
            .gather(
                Gatherers.mapConcurrent(
                    READ_AT_ONCE, item -> outputs(name, job, item, reader, batched)))
            .flatMap(List::stream)
            .limit(FileLists.MAX_FILES + 1L)
            .toList();
    FileLists.check(all.stream().map(TaskFile::name).toList());
    files.keepAll(TaskFile.contents(all));
    return ListedFiles.pack(all, MAX_DIRECT, list -> files.write(List.of(list)));
  }

  private List<TaskFile> outputs(
      JobName name, JobState job, int item, PlainItems reader, BatchedItems batched) {
    if (reader.isErased(item)) {
      throw erased(item);
    }
    String folder = reader.name(item) + "/";
    List<TaskFile> passed =
        batched
            .succeeded(name, job.plan(), item)
            .map(task -> passedOn(task.outputs(), Objects.requireNonNull(task.result()), files))
            .or(
                () ->
                    stored
                        .find(jobs.itemTasks().of(name, job, item, reader))
                        .map(task -> passedOn(task.outputs(), resultOf(task, item), files)))
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "item %d is archived; run the job again under a new name"
                            .formatted(item + 1)));
    return ListedFiles.expand(passed, files::read).stream()
        .filter(file -> !file.name().equals(KilledMarker.NAME))
        .map(file -> TaskFile.of(folder + file.name(), file.content()))
        .toList();
  }

  private byte[] resultOf(StoredTask task, int item) {
    if (!task.isErasable()) {
      return task.result();
    }
    if (jobs.asking()
                .untilAnswered(
                    TaskActor.KEY, task.first().task().value(), TaskCommand.Describe::new)
            instanceof TaskReply.Description known
        && known.result() != null) {
      return known.result();
    }
    throw erased(item);
  }

  private static IllegalArgumentException erased(int item) {
    return new IllegalArgumentException(
        "item %d is erased; run the job again under a new name".formatted(item + 1));
  }

  /** A task's outputs, with {@link StoredTask#printed}, which this stores. */
  public static List<TaskFile> passedOn(List<TaskFile> outputs, byte[] result, FleetFiles files) {
    Optional<TaskFile> printed = StoredTask.printed(outputs, result);
    printed.ifPresent(_ -> files.write(List.of(result)));
    return Stream.concat(outputs.stream(), printed.stream()).toList();
  }
}
