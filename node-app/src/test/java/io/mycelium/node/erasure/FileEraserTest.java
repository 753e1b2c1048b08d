package io.mycelium.node.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.mycelium.actors.agent.file.FileFetcher;
import io.mycelium.actors.agent.file.FileNodes;
import io.mycelium.actors.agent.file.FilePeers;
import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.proof.H2Log;
import io.mycelium.audit.proof.SignedLog;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileClaims;
import io.mycelium.distribution.file.FileDownloads;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.machine.settings.LogSettings;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.node.log.LogFolder;
import io.mycelium.node.log.RelayedLogs;
import io.mycelium.node.reference.FileIndex;
import io.mycelium.node.reference.ReferenceReader;
import io.mycelium.node.reference.ReferenceSearch;
import io.mycelium.persistence.JournalReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Erasures on the real folder of a single member. */
final class FileEraserTest {
  private static final NodeId NODE = new NodeId("a".repeat(64));
  private static final NodeId OTHER = new NodeId("b".repeat(64));
  private static final TaskEvent PLACED = new TaskEvent.Placed(1, OTHER, 1, List.of());
  private static final TaskEvent RUNNING = new TaskEvent.Running(1, List.of());
  private static final FileLimits LIMITS =
      new FileLimits(1L << 30, 0, Duration.ofDays(14), Duration.ZERO);

  private final H2Log h2;
  private final SignedLog log;
  private final StoredTaskKeys keys;
  private final PlanKeys plans;
  private final FileFolder folder;
  private final FileDownloads downloads;
  private final FleetFiles files;
  private final FileIndex index;
  private final Set<NodeId> members = new HashSet<>();
  private final Set<NodeId> known = new HashSet<>();
  private final List<Erasure> entries = new ArrayList<>();
  private RelayedLogs.Relay relay = RelayedLogs.Relay.NONE;
  private Instant now = Instant.parse("2027-01-01T00:00:00Z");
  private Runnable beforeDeletion = () -> {};

  FileEraserTest(@TempDir Path journal, @TempDir Path node) {
    h2 = new H2Log(journal);
    log = new SignedLog(h2.store(), node);
    keys = new StoredTaskKeys(h2.store().records(), Runnable::run, new SecureRandom());
    plans = PlanKeys.of(new KeyRecords(h2.store().records()));
    folder = new FileFolder(node.resolve("files"), LIMITS, _ -> 1L << 40, () -> now);
    FileNodes alone = new FileNodes(NODE, Map.of(NODE, new FileNodes.Node("", "", false, 1)), 1);
    FilePeers peers =
        new FilePeers(
            folder,
            () -> alone,
            Map::of,
            (_, _, _) -> fail("there is no other node"),
            _ -> Optional.empty());
    downloads = new FileDownloads(folder, new SecureRandom(), System::nanoTime);
    files =
        new FleetFiles(
            peers, new FileFetcher(peers, downloads, _ -> fail("there is no other node")));
    index =
        new FileIndex(
            new SavedFile(node.resolve("index"), h2.store().reader(), () -> ""),
            files::read,
            () -> now);
  }

  @AfterEach
  void stop() {
    downloads.close();
    h2.close();
  }

  @Test
  void fileRenewedDuringAnErasure_isReported_andARepetitionFindsItWithoutItsList(@TempDir Path temp)
      throws IOException {
    StoredFile file = files.add(Files.writeString(temp.resolve("ada"), "Ada"));
    List<TaskFile> lists =
        ListedFiles.pack(List.of(TaskFile.of("ada", file)), 0, list -> files.write(List.of(list)));
    TaskId step = TaskOrigin.Step.idOf(file.digest(), 1);
    var _ = keys.find(step, true).toCompletableFuture().join();
    beforeDeletion =
        () -> {
          now = now.plusSeconds(1);
          files.keep(List.of(file));
        };

    TasksApi.ErasureFacts first = erase(target(List.of(step), lists));

    assertThat(folder.has(file)).isTrue();
    assertThat(folder.find(lists.getFirst().digest())).isEmpty();
    assertThat(first.notes()).anyMatch(note -> note.contains("still has 1 of its files"));

    beforeDeletion = () -> {};
    assertThat(erase(target(List.of(), lists)).notes()).noneMatch(note -> note.contains("repeat"));
    assertThat(folder.has(file)).isFalse();
  }

  @Test
  void laterErasureOfTheSameName_leavesAFileThatWasErasedAndUploadedAgain() {
    List<TaskFile> inputs = List.of(upload("Ada"));
    beforeDeletion = () -> upload("Ada");
    var _ = erase(target(List.of(), inputs));
    beforeDeletion = () -> {};
    var _ = erase(target(List.of(), inputs));
    TaskFile again = upload("Ada");

    var _ = erase(target(List.of(), List.of(upload("Grace"))));

    assertThat(folder.has(again.content())).isTrue();
  }

  @Test
  void fileOnAWorkerThatNoEventNames_isDeleted(@TempDir Path temp) throws IOException {
    FileFolder cache = connect(temp);
    StoredFile cached = cache.add(Files.writeString(temp.resolve("ada"), "Ada"));

    assertThat(erase(target(List.of(), List.of(upload("Ada")))).pendingNodes()).isEmpty();

    assertThat(cache.has(cached)).isFalse();
    assertThat(entries.getLast().nodes()).isEmpty();
  }

  @Test
  void workerThatIsDown_isReported_andNamedInTheLog() {
    known.add(OTHER);

    assertThat(erase(target(List.of(), List.of(upload("Ada")))).pendingNodes())
        .containsExactly(OTHER.value());

    assertThat(entries.getLast().nodes()).containsExactly(OTHER);
  }

  @Test
  void memberThatMissesTheLastCheck_isReported(@TempDir Path temp) {
    connect(temp);
    members.add(OTHER);

    assertThat(erase(target(List.of(), List.of(upload("Ada")))).notes())
        .anyMatch(note -> note.contains("repeat the command"));
  }

  @Test
  void nodeThatHasLeft_isReportedAsOutOfReach() {
    Tally tally = new Tally();
    Erasure order = new Erasure(new TaskId("ada"), true, 1, List.of(OTHER), List.of(), 0);

    new ErasureOrders(relay, Set::of, Set::of)
        .send(order, new ErasureLog(h2.store().reader(), entries::add), tally);

    assertThat(tally.result(List.of()).pendingNodes()).isEmpty();
    assertThat(tally.result(List.of()).notes()).singleElement().asString().contains("have left");
  }

  @Test
  void inputOfASlowSubmission_staysUntilItReturns(@TempDir Path temp) {
    connect(temp, folder);
    TaskFile input = upload("Ada");
    Target other = target(List.of(), List.of(input));

    TasksApi.ErasureFacts meanwhile =
        FileClaims.during(
            () -> {
              files.keepAll(List.of(input.content()));
              now = now.plusSeconds(60);
              return erase(other);
            });

    assertThat(folder.has(input.content())).isTrue();
    assertThat(meanwhile.keptFiles()).containsValue(FileClaims.SUBMISSION);
    var _ = erase(other);
    assertThat(folder.has(input.content())).isFalse();
  }

  @Test
  void outputThatNoEventNames_staysOnlyForAnOpenTask(@TempDir Path temp) {
    FileClaims ofWorker = connect(temp).claims();
    List<TaskFile> outputs = List.of(upload("Ada"), upload("Grace"));
    for (int number = 0; number < 300; number++) {
      ofWorker.addOutputs("ended-" + number, TaskFile.contents(outputs));
    }
    TaskId slow = submit("slow");
    ofWorker.addOutputs(slow.value(), List.of(outputs.getFirst().content()));
    now = now.plusSeconds(60);

    TasksApi.ErasureFacts facts = erase(target(List.of(), outputs));

    assertThat(outputs).map(file -> folder.has(file.content())).containsExactly(true, false);
    assertThat(facts.keptFiles()).containsValue("task slow");
  }

  @Test
  void copiesWithTimesBeforeAnErasure_stayOnlyIfWorkUsesThem() {
    List<TaskFile> restored = List.of(upload("Ada"), upload("Grace"));
    cancelledJob(List.of(upload("item")), restored.getFirst());

    restored.forEach(file -> eraser().eraseAgain(file.digest(), now.toEpochMilli()));

    assertThat(restored).map(file -> folder.has(file.content())).containsExactly(true, false);
  }

  @Test
  void fileStoredDuringAnErasure_thatHasAdoptedAFutureTime_stays() {
    TaskFile input = upload("Ada");
    now = now.minusSeconds(3_600);
    beforeDeletion = () -> files.keep(List.of(input.content()));

    var _ = erase(target(List.of(), List.of(input)));

    assertThat(folder.has(input.content())).isTrue();
  }

  @Test
  void attemptOnASilentNode_stopsTheErasure_untilTheNodeAnswers(@TempDir Path temp) {
    known.add(OTHER);
    submit("slow", PLACED, RUNNING);
    TaskFile output = upload("Ada");
    Target target = target(List.of(), List.of(output));

    assertThatThrownBy(() -> erase(target)).hasMessageContaining("task cancel slow");
    Erasure late = new Erasure(new TaskId("ada"), true, 1, List.of(), List.of(), 0);
    ErasureLog erasures = new ErasureLog(h2.store().reader(), this::appendAndApply);
    assertThatThrownBy(() -> eraser().deleteFurther(late, List.of(output.digest()), erasures))
        .hasMessageContaining("task cancel slow");
    assertThat(folder.has(output.content())).isTrue();

    connect(temp);
    var _ = erase(target);
    assertThat(folder.has(output.content())).isFalse();
  }

  @Test
  void silentNode_whoseAttemptBeganLater_stopsNothing() {
    answerBy(FileEraserTest::withoutClaims);
    now = log.now().minusSeconds(60);
    TaskFile input = upload("Ada");
    submit("later", PLACED, RUNNING);

    var _ = erase(target(List.of(), List.of(input)));
    assertThat(folder.has(input.content())).isFalse();
  }

  @Test
  void memberThatTellsNoClaims_stopsTheErasureOfARecentFile() {
    answerBy(FileEraserTest::withoutClaims);
    members.add(OTHER);
    TaskFile input = upload("Ada");
    Target target = target(List.of(), List.of(input));

    now = now.plusSeconds(100);
    assertThatThrownBy(() -> erase(target)).hasMessageContaining("repeat the command in 20 s");
    assertThat(folder.has(input.content())).isTrue();
    now = now.plusSeconds(20);
    var _ = erase(target);
    assertThat(folder.has(input.content())).isFalse();
  }

  @Test
  void lateLogOfAnEndedTask_staysUntilThatTaskIsErased(@TempDir Path temp) {
    TaskId ended = submit("ended", new TaskEvent.Cancelled(0, "", null));
    var _ = keys.find(ended, true).toCompletableFuture().join();
    TaskFile late = upload("Ada");
    connect(temp).claims().addOutputs(FileClaims.LATE + ended, List.of(late.content()));
    Target other = target(List.of(), List.of(late));

    assertThat(erase(other).keptFiles()).containsValue("task ended");
    keys.destroy(ended).toCompletableFuture().join();
    assertThat(erase(other).keptFiles()).isEmpty();
  }

  @Test
  void cancelledAttemptOnASilentNode_stopsNothing_butTheNodeMustConfirm(@TempDir Path temp) {
    known.add(OTHER);
    submit("slow", PLACED, RUNNING, new TaskEvent.CancelRequested(1, "ada"));
    Target target = target(List.of(), List.of(upload("Ada")));

    TasksApi.ErasureFacts first = erase(target);
    assertThat(first.confirmed()).isFalse();
    assertThat(first.outOfReach()).hasSize(2).contains(Erasure.BACKUPS);
    connect(temp);
    assertThat(erase(target).confirmed()).isTrue();
  }

  private TaskId submit(String name, TaskEvent... later) {
    TaskId task = new TaskId(name);
    List<TaskEvent> events = new ArrayList<>(List.of(later));
    events.addFirst(
        new TaskEvent.Submitted(
            task,
            reading(List.of()),
            FileFolder.EMPTY.digest(),
            Cause.of("ada", "submit"),
            new byte[32]));
    log.write("Task|" + name, TaskActor.EVENTS, events);
    return task;
  }

  /** Starts a second node, which takes orders but answers no survey. */
  private FileFolder connect(Path root) {
    FileFolder disk = new FileFolder(root.resolve("files"), LIMITS, _ -> 1L << 40, () -> now);
    return connect(root, disk);
  }

  private FileFolder connect(Path root, FileFolder disk) {
    LogSettings settings = new LogSettings(1 << 20, 1 << 20, LIMITS.retention());
    LocalErasure local =
        new LocalErasure(disk, new LogFolder(root.resolve("logs"), settings, () -> now), root);
    answerBy(local::serve);
    return disk;
  }

  /** The answer of a node that takes orders, but fails to tell its claims. */
  private static RelayEndpoint.Answer withoutClaims(RelayEndpoint.Request request) {
    boolean isSurvey = request.query().containsKey(ClaimSurvey.FILES);
    return new RelayEndpoint.Answer(isSurvey ? 503 : LocalErasure.DONE, "[]");
  }

  private void answerBy(Function<RelayEndpoint.Request, RelayEndpoint.Answer> other) {
    known.add(OTHER);
    relay =
        new RelayedLogs.Relay() {
          @Override
          public Set<NodeId> reachable() {
            return Set.of(OTHER);
          }

          @Override
          public Optional<RelayEndpoint.Answer> call(
              NodeId node, RelayEndpoint.Request request, Duration limit) {
            return Optional.of(other.apply(request));
          }
        };
  }

  private TaskFile upload(String text) {
    now = now.plusSeconds(1);
    byte[] content = text.getBytes(StandardCharsets.UTF_8);
    files.write(List.of(content));
    return TaskFile.of(text, InlineFiles.identify(content));
  }

  @Test
  void inputsOfACancelledJob_stayUntilTheirItemsAreErased(@TempDir Path temp) throws IOException {
    List<TaskFile> inputs = new ArrayList<>();
    for (String name : List.of("first", "second", "common")) {
      inputs.add(TaskFile.of(name, files.add(Files.writeString(temp.resolve(name), name))));
    }
    JobPlan plan = cancelledJob(inputs.subList(0, 2), inputs.getLast());
    Target other = target(List.of(), inputs);

    assertThat(erase(other).keptFiles()).hasSize(3).containsValue("job later");
    plans.destroyItems(List.of(plan.keys() + " 0"), 0, 1);
    var _ = erase(other);
    assertThat(inputs)
        .map(file -> folder.find(file.digest()).isPresent())
        .containsExactly(false, true, true);
    plans.destroyItems(List.of(plan.keys() + " 0"), 1, 2);
    var _ = erase(other);
    assertThat(inputs).allMatch(file -> folder.find(file.digest()).isEmpty());
  }

  private JobPlan cancelledJob(List<TaskFile> items, TaskFile common) {
    ItemPage page =
        plans
            .uploads()
            .encrypted(
                new ItemPage(
                    items.stream()
                        .map(file -> new ItemPage.Item(file.name(), null, List.of(file)))
                        .toList()));
    Digest digest = ItemPageActor.digest(page);
    log.write("ItemPage|" + digest.hex(), ItemPageActor.EVENTS, List.of(page));
    NetworkTask template = reading(List.of(common));
    JobPlan plain =
        new JobPlan(template, List.of(new JobPlan.Page(digest, items.size(), 1, true)), 1);
    JobPlan plan = plans.encrypted(PlanKeys.owner(new JobName("later")), plain, null);
    Submitter ada = new Submitter("ada", "ADMIN", "");
    log.write(
        "Job|later",
        JobActor.EVENTS,
        List.of(
            new JobEvent.Submitted(plan, ada, now),
            new JobEvent.CancelRequested(ada),
            new JobEvent.ItemsEnded(List.of(), List.of(new JobEvent.Failure(0, "cancelled"))),
            new JobEvent.Ended()));
    return plan;
  }

  private static NetworkTask reading(List<TaskFile> inputs) {
    Work work =
        new Work(
            "run",
            new byte[1],
            Work.Requirements.NONE,
            new Work.OnCutOff.Stop(),
            Duration.ofHours(1));
    return new NetworkTask.RunComponent(
        new ComponentId("c"), VersionRange.ANY, work.withFiles(inputs));
  }

  private static Target target(List<TaskId> tasks, List<TaskFile> inputs) {
    return new Target(
        new TaskId("job.people"), tasks, Set.copyOf(inputs), List.of(), () -> {}, List.of());
  }

  private TasksApi.ErasureFacts erase(Target target) {
    JournalReader journal = h2.store().reader();
    Tally tally = new Tally();
    new TaskEraser(
            journal,
            () -> log.proof().withSealed(Instant.MAX),
            (task, _) -> new TaskReply.Unknown(task),
            keys,
            eraser())
        .erase(target, new ErasureLog(journal, this::appendAndApply), tally);
    return tally.result(List.of());
  }

  private FileEraser eraser() {
    JournalReader journal = h2.store().reader();
    return new FileEraser(
        files,
        new ReferenceSearch(
            new ReferenceReader(journal, plans, files::read, _ -> true, _ -> false),
            journal,
            index,
            task -> keys.read(task).isPresent()),
        new ErasureOrders(relay, () -> members, () -> known),
        _ -> {});
  }

  private void appendAndApply(Erasure entry) {
    byte[] json = entry.json().getBytes(StandardCharsets.UTF_8);
    log.write(
        Erasure.ENTITY,
        EventCodec.of(KeyValueEvent.class),
        List.of(new KeyValueEvent.Put(Erasure.KEY, json, 1)));
    entries.add(entry);
    if (entry.done()) {
      beforeDeletion.run();
      entry.files().forEach(file -> folder.erase(file, entry.untilMs()));
    }
  }
}
