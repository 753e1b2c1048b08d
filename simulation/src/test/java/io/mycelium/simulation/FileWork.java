package io.mycelium.simulation;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.Submitter;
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
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.MemoryJournal;
import io.mycelium.persistence.StoredRow;
import io.mycelium.runtime.lifecycle.Lease;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tasks and jobs of a {@link FileSimulation}: their real events, and what they truly use. */
final class FileWork extends MemoryJournal {
  private static final Cause CAUSE = Cause.of("ada", "submit");
  private static final Submitter ADA = new Submitter("ada", "ADMIN", "");
  private static final ComponentId TOOL = new ComponentId("tool");
  private static final String TASK = "Task|";
  private static final EventCodec<KeyValueEvent> ENTRIES = EventCodec.of(KeyValueEvent.class);

  /** By entity, the input and then the output of all work that is not erased. */
  final Map<String, List<StoredFile>> files = new TreeMap<>();

  final Set<String> open = new TreeSet<>();
  final Set<String> sealed = new TreeSet<>();
  boolean away;

  static TaskId taskOf(String entity) {
    return new TaskId(entity.substring(TASK.length()));
  }

  boolean hasKey(TaskId task) {
    return files.containsKey(TASK + task);
  }

  List<String> ended() {
    return files.keySet().stream().filter(id -> !open.contains(id)).toList();
  }

  List<String> endedTasks() {
    return ended().stream().filter(id -> id.startsWith(TASK)).toList();
  }

  List<StoredFile> filesOf(String entity) {
    return files.getOrDefault(entity, List.of());
  }

  Set<Digest> usedBy(Predicate<String> entities) {
    return files.keySet().stream()
        .filter(entities)
        .flatMap(id -> filesOf(id).stream())
        .map(StoredFile::digest)
        .collect(Collectors.toSet());
  }

  /** Accepts a task, and returns the action that writes its first event. */
  Runnable submit(StoredFile input) {
    String id = TASK + "t" + size();
    files.put(id, List.of(input));
    open.add(id);
    TaskEvent event =
        new TaskEvent.Submitted(taskOf(id), reading(input), input.digest(), CAUSE, new byte[32]);
    return () -> write(id, TaskActor.EVENTS.encode(event));
  }

  void finish(String id, NodeId node, StoredFile output) {
    files.put(id, List.of(filesOf(id).getFirst(), output));
    open.remove(id);
    Lease lease = new Lease(taskOf(id), 1, node, TOOL, Version.parse("1.0.0"), 1, 1, 1);
    AttemptFiles left = new AttemptFiles(List.of(TaskFile.of("out", output)), null);
    Stream.of(
            new TaskEvent.Placed(1, node, 1, List.of()),
            new TaskEvent.Running(1, List.of(lease)),
            new TaskEvent.Succeeded(1, new byte[0], left))
        .forEach(event -> write(id, TaskActor.EVENTS.encode(event)));
  }

  /** A job whose only item has failed without a task, so that only a retry needs its input. */
  void failJob(StoredFile input) {
    String id = "Job|j" + size();
    files.put(id, List.of(input));
    ItemPage page = new ItemPage(List.of(new ItemPage.Item("i" + size(), null, List.of())));
    Digest digest = ItemPageActor.digest(page);
    write("ItemPage|" + digest.hex(), ItemPageActor.EVENTS.encode(page));
    JobPlan plan = new JobPlan(reading(input), List.of(new JobPlan.Page(digest, 1, 1, true)), 1);
    Stream.of(
            new JobEvent.Submitted(plan, ADA, Instant.EPOCH),
            new JobEvent.ItemsEnded(List.of(), List.of(new JobEvent.Failure(0, "refused"))),
            new JobEvent.Ended())
        .forEach(event -> write(id, JobActor.EVENTS.encode(event)));
  }

  void record(Erasure entry) {
    byte[] json = entry.json().getBytes(StandardCharsets.UTF_8);
    write(Erasure.ENTITY, ENTRIES.encode(new KeyValueEvent.Put(Erasure.KEY, json, 1)));
  }

  private static NetworkTask reading(StoredFile input) {
    Work work =
        new Work(
            "run",
            new byte[0],
            Work.Requirements.NONE,
            new Work.OnCutOff.Stop(),
            Duration.ofHours(1));
    return new NetworkTask.RunComponent(
        TOOL, VersionRange.ANY, work.withFiles(List.of(TaskFile.of("in", input))));
  }

  private void write(String id, Payload event) {
    append(id, Instant.EPOCH, CAUSE, event);
  }

  FileWork copy() {
    FileWork copy = new FileWork();
    super.eventsAfter(0, "", MAX_LIMIT)
        .forEach(row -> copy.write(row.persistenceId(), row.envelope().payload()));
    copy.files.putAll(files);
    copy.open.addAll(open);
    copy.sealed.addAll(sealed);
    return copy;
  }

  @Override
  public List<StoredRow> events(String id, long from, long to, int limit) {
    return sealed.contains(id) ? List.of() : super.events(id, from, to, limit);
  }

  @Override
  public List<StoredRow> eventsAfter(long ordering, String prefix, int limit) {
    return super.eventsAfter(ordering, prefix, MAX_LIMIT).stream()
        .filter(row -> !sealed.contains(row.persistenceId()))
        .limit(limit)
        .toList();
  }

  @Override
  public List<String> openIds(String prefix, String after, int limit) {
    if (away) {
      throw new JournalUnavailableException("the store is away");
    }
    return persistenceIds(prefix, after, MAX_LIMIT).stream()
        .filter(open::contains)
        .limit(limit)
        .toList();
  }
}
