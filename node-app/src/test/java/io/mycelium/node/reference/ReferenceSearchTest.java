package io.mycelium.node.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.audit.proof.H2Log;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.audit.proof.SignedLog;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.audit.sealing.SealedRemoval;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileReference;
import io.mycelium.distribution.file.FileReference.Reason;
import io.mycelium.distribution.file.FileReferences;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.content.PlanKeys;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The references to files in a real journal. */
final class ReferenceSearchTest {
  private static final Submitter ADA = new Submitter("ada", "ADMIN", "");
  private static final TaskFile INPUT = file("input");

  private final H2Log h2;
  private final SignedLog log;
  private final SavedFile copy;
  private final ReferenceReader reader;
  private final Map<StoredFile, byte[]> lists = new HashMap<>();
  private final Set<String> keyed = new HashSet<>();
  private FileIndex index;
  private FileStoreException.@Nullable Reason listFailure;
  private long eventsRead;
  private int listsRead;

  ReferenceSearchTest(@TempDir Path journal, @TempDir Path node) {
    h2 = new H2Log(journal);
    log = new SignedLog(h2.store(), node);
    copy = new SavedFile(node.resolve("index"), h2.store().reader(), () -> "");
    PlanKeys plans = PlanKeys.of(new KeyRecords(h2.store().records()));
    reader = new ReferenceReader(copy.journal(), plans, this::read, _ -> true, _ -> false);
    index = newIndex(1_000);
  }

  @AfterEach
  void stop() {
    h2.close();
  }

  @Test
  void waitingTask_refersToTheFilesOfItsPredecessors() {
    TaskFile inherited = file("inherited");
    NetworkTask body = reading(INPUT);
    Work waiting = body.work().with(TaskOptionTable.scheduling(Map.of("after", "a,b")));
    log.write(
        "Task|t",
        TaskActor.EVENTS,
        List.of(
            submission("t", body.with(waiting)),
            new TaskEvent.PredecessorSucceeded(new TaskId("a"), List.of(inherited))));

    FileReferences open = reader.ofOpenWork().orElseThrow();

    assertThat(open.index()).isEqualTo(copy.journal().lastIndex());
    assertThat(open.strongest().values())
        .containsExactly(
            new FileReference(INPUT.digest(), "task t", Reason.INPUT),
            new FileReference(inherited.digest(), "task t", Reason.INPUT));
  }

  @Test
  void endedTask_keepsItsFiles_untilItIsErasedOrSealed() {
    keyed.add("erasable");
    ended("erasable", INPUT);
    ended("plain", listOf(INPUT));
    ended("unrelated", file("other"));
    assertThat(reader.ofOpenWork().orElseThrow().strongest()).isEmpty();
    assertThat(users(INPUT, file("private"))).containsExactly("task erasable RECORDED");

    keyed.clear();
    assertThat(users(INPUT)).containsExactly("task plain RECORDED");

    long through = copy.journal().last("Task|plain").orElseThrow().ordering();
    var _ =
        new SealedRemoval(copy.journal(), h2.store().removal(), through, _ -> Stream.empty()).run();
    ended("plain", file("later"));
    assertThat(users(INPUT)).isEmpty();
  }

  @Test
  void search_afterARestart_readsOnlyNewEvents_andNoListTwice() {
    TaskFile list = listOf(INPUT);
    Stream.of("a", "b", "c").forEach(task -> ended(task, list));
    index.save();
    index = newIndex(1_000);
    ended("new", list, file("new"));

    assertThat(users(INPUT, file("new"))).containsExactly("task a RECORDED", "task new RECORDED");
    assertThat(eventsRead).isEqualTo(2);
    assertThat(listsRead).isOne();
  }

  @Test
  void list_onASilentNode_stopsTheSearch_andOneThatIsGoneCountsWhenItReturns() {
    ended("other", listOf(INPUT));
    listFailure = FileStoreException.Reason.UNAVAILABLE;
    index.save();
    index = newIndex(1_000);
    assertThatThrownBy(() -> users(INPUT)).hasMessage("start node-3");

    listFailure = FileStoreException.Reason.ABSENT;
    assertThat(users(INPUT)).isEmpty();

    listFailure = null;
    assertThat(users(INPUT)).containsExactly("task other RECORDED");
  }

  @Test
  void failedJob_keepsTheListedInputsOfItsFailedItems_whereverTheIndexBecomesFull() {
    ItemPage page =
        new ItemPage(
            List.of(
                new ItemPage.Item("good", null, List.of(file("done"))),
                new ItemPage.Item("bad", null, List.of(listOf(INPUT)))));
    Digest digest = ItemPageActor.digest(page);
    ended("first", file("first"));
    log.write("ItemPage|" + digest.hex(), ItemPageActor.EVENTS, List.of(page));
    JobPlan plan = new JobPlan(reading(), List.of(new JobPlan.Page(digest, 2, 1)), 2);
    log.write(
        "Job|j",
        JobActor.EVENTS,
        List.of(
            new JobEvent.Submitted(plan, ADA, Instant.EPOCH),
            new JobEvent.ItemsEnded(List.of(0), List.of(new JobEvent.Failure(1, "no"))),
            new JobEvent.Ended()));

    for (int capacity = 1; capacity <= 6; capacity++) {
      copy.delete();
      newIndex(capacity).save();
      index = newIndex(capacity);
      assertThat(users(INPUT, file("done"), file("first")))
          .as("with room for %d", capacity)
          .containsExactly("job j RETRY", "task first RECORDED");
    }
  }

  @Test
  void references_areUnknown_whileTheLogOfSealsIsUnreadable() {
    log.write(SealLog.ID, JobActor.EVENTS, List.of(new JobEvent.Resized(1)));

    assertThat(reader.ofOpenWork()).isEmpty();
    assertThatThrownBy(() -> users(INPUT)).hasMessageContaining("audit verify");
  }

  private List<String> users(TaskFile... files) {
    Set<Digest> sought = Stream.of(files).map(TaskFile::digest).collect(Collectors.toSet());
    FileReferences found =
        new ReferenceSearch(reader, copy.journal(), index, task -> keyed.contains(task.value()))
            .find(sought, events -> eventsRead = events);
    return found.strongest().values().stream()
        .map(reference -> reference.owner() + " " + reference.reason())
        .sorted()
        .toList();
  }

  private FileIndex newIndex(int capacity) {
    return new FileIndex(copy, this::read, InstantSource.fixed(Instant.EPOCH), capacity);
  }

  private void ended(String task, TaskFile... inputs) {
    log.write(
        "Task|" + task,
        TaskActor.EVENTS,
        List.of(submission(task, reading(inputs)), new TaskEvent.Cancelled(0, "by ada")));
  }

  private TaskEvent submission(String task, NetworkTask body) {
    byte[] header = keyed.contains(task) ? new byte[32] : null;
    return new TaskEvent.Submitted(
        new TaskId(task), body, INPUT.digest(), ADA.cause("submit"), header);
  }

  private static NetworkTask reading(TaskFile... files) {
    Work work =
        new Work(
            "main",
            new byte[0],
            Work.Requirements.NONE,
            new Work.OnCutOff.Stop(),
            Duration.ofHours(1));
    return new NetworkTask.RunComponent(
        new ComponentId("c"), VersionRange.ANY, work.withFiles(List.of(files)));
  }

  private static TaskFile file(String name) {
    return new TaskFile(name, name.length(), Digest.of(name.getBytes(StandardCharsets.UTF_8)));
  }

  private TaskFile listOf(TaskFile file) {
    return ListedFiles.pack(List.of(file), 0, list -> lists.put(InlineFiles.identify(list), list))
        .getFirst();
  }

  private byte[] read(StoredFile list) {
    if (listFailure != null) {
      throw new FileStoreException(listFailure, "start node-3");
    }
    listsRead++;
    return Objects.requireNonNull(lists.get(list));
  }
}
