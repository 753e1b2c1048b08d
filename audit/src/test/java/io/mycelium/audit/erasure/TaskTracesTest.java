package io.mycelium.audit.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.runtime.lifecycle.Lease;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The files and nodes that an erasure finds in the journal. */
final class TaskTracesTest {
  private static final TaskId OWN = new TaskId("own");
  private static final TaskId OTHER = new TaskId("other");
  private static final ComponentId COMPONENT = new ComponentId("count");
  private static final TaskFile INPUT = file("input");

  private final TaskJournal journal = new TaskJournal();
  private final Map<StoredFile, byte[]> lists = new HashMap<>();

  private static NodeId node(int number) {
    return new NodeId("%064x".formatted(number));
  }

  private static TaskFile file(String name) {
    return new TaskFile(name, name.length(), Digest.of(name.getBytes(StandardCharsets.UTF_8)));
  }

  private static Work reading(TaskFile... files) {
    Work.OnCutOff stop = new Work.OnCutOff.Stop();
    return new Work("main", new byte[0], Work.Requirements.NONE, stop, Duration.ofHours(1))
        .withFiles(List.of(files));
  }

  private void submit(TaskId task, Work work) {
    NetworkTask body = new NetworkTask.RunComponent(COMPONENT, VersionRange.ANY, work);

    journal.write(task, new TaskEvent.Submitted(task, body, INPUT.digest(), TaskJournal.CAUSE));
  }

  private void run(long attempt, NodeId node) {
    Lease lease = new Lease(OWN, attempt, node, COMPONENT, Version.parse("1.0.0"), 1, 1, 1);
    journal.write(
        OWN,
        new TaskEvent.Placed(attempt, node, 1, List.of()),
        new TaskEvent.Running(attempt, List.of(lease)));
  }

  private TaskTraces traces(TaskId task) {
    return TaskTraces.of(journal, task, this::list).orElseThrow();
  }

  @Test
  void traces_ofSeveralAttempts_nameEveryNodeAndEveryFileWithContent() {
    TaskFile empty = new TaskFile("empty", 0, Digest.of(new byte[0]));
    Scheduling after = new Scheduling(0, 0, null, List.of(OTHER), 0, List.of());
    submit(OWN, reading(INPUT, empty).with(after));
    journal.write(OWN, new TaskEvent.PredecessorSucceeded(OTHER, List.of(file("inherited"))));
    run(1, node(1));
    journal.write(
        OWN, new TaskEvent.AttemptLost(1, "lost", false), new TaskEvent.LogKept(1, file("log-1")));
    run(2, node(2));
    AttemptFiles left = new AttemptFiles(List.of(file("output")), file("log-2"));
    journal.write(OWN, new TaskEvent.Succeeded(2, new byte[0], left));

    List<Digest> files =
        Stream.of("input", "inherited", "log-1", "output", "log-2")
            .map(name -> file(name).digest())
            .toList();
    assertThat(traces(OWN))
        .isEqualTo(new TaskTraces(2, Set.of(node(1), node(2)), Set.copyOf(files)));
  }

  @Test
  void traces_ofAWaitingTask_areEmpty_andAnUnknownTaskHasNone() {
    submit(OTHER, reading());

    assertThat(traces(OTHER)).isEqualTo(new TaskTraces(0, Set.of(), Set.of()));
    assertThat(TaskTraces.of(journal, OWN, this::list)).isEmpty();
  }

  @Test
  void files_inLists_areAmongTheTraces() {
    submit(OWN, reading(listOf(INPUT, file("private"))));

    assertThat(traces(OWN).files()).contains(INPUT.digest(), file("private").digest());
  }

  private TaskFile listOf(TaskFile... files) {
    return ListedFiles.pack(List.of(files), 0, list -> lists.put(InlineFiles.identify(list), list))
        .getFirst();
  }

  @Test
  void traces_withAFileThatNoEventNames_keepTheirOwnToo() {
    submit(OWN, reading(INPUT));

    assertThat(traces(OWN).with(List.of(file("stdout").digest())).files())
        .containsExactly(INPUT.digest(), file("stdout").digest());
  }

  @Test
  void erasure_inItsStoredForm_keepsAllFields() {
    Erasure erasure = new Erasure(OWN, true, 2, List.of(node(1)), List.of(INPUT.digest()), 99);

    assertThat(Erasure.parse(erasure.json())).isEqualTo(erasure);
  }

  @Test
  void erasure_atAllItsLimits_fitsIntoAValue() {
    List<TaskId> tasks =
        Collections.nCopies(Erasure.MAX_TASKS, new TaskId("t".repeat(TaskId.MAX_LENGTH)));
    Erasure erasure =
        new Erasure(
                OWN,
                true,
                Long.MAX_VALUE,
                Collections.nCopies(Erasure.MAX_NODES, node(1)),
                Collections.nCopies(Erasure.MAX_FILES, INPUT.digest()),
                Long.MAX_VALUE)
            .ofAll(tasks);

    assertThat(erasure.json().length()).isLessThan(KeyValueStore.MAX_VALUE_BYTES);
    assertThat(Erasure.parse(erasure.json()).tasks()).isEqualTo(tasks);
  }

  private byte[] list(StoredFile file) {
    return Objects.requireNonNull(lists.get(file));
  }
}
