package io.mycelium.node.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.event.Envelope;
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
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.proof.H2Log;
import io.mycelium.audit.proof.LogSealer;
import io.mycelium.audit.proof.SealedJournal;
import io.mycelium.audit.proof.SignedLog;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.audit.replay.JournalAudit;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.Operation;
import io.mycelium.fleet.routes.SchedulesApi;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.ApiResponse;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.node.content.StepLinks;
import io.mycelium.persistence.JournalReader;
import io.mycelium.runtime.lifecycle.Lease;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Erasures of ids and names that sealing has freed, through the routes. */
final class NamesakesTest {
  private static final Submitter ADA = new Submitter("ada", "ADMIN", "");

  private final List<Erasure> entries = new CopyOnWriteArrayList<>();
  private final NotedFiles stored = new NotedFiles();
  private final BlockingQueue<Runnable> expiries = new LinkedBlockingQueue<>();

  private NetworkTask body = of("c", "run");

  private H2Log h2;
  private SignedLog log;
  private StoredTaskKeys keys;
  private PlanKeys plans;

  @BeforeEach
  void start(@TempDir Path journal, @TempDir Path node) {
    h2 = new H2Log(journal);
    log = new SignedLog(h2.store(), node);
    keys = new StoredTaskKeys(h2.store().records(), Runnable::run, new SecureRandom());
    plans = PlanKeys.of(new KeyRecords(h2.store().records()));
  }

  @AfterEach
  void stop() {
    h2.close();
  }

  @Test
  void taskWithASealedNamesake_isErasedOnlyWithIt() throws IOException {
    List.of("twice", "once", "erased").forEach(task -> run(task, true, "submit"));
    sealAndFree();
    var _ = erase(TasksApi.ERASE_TASK, "erased", false);
    List.of("twice", "erased").forEach(task -> run(task, true, "submit"));
    log.seal(LogSealer.FILE_BYTES);

    assertThatThrownBy(() -> erase(TasksApi.ERASE_TASK, "twice", false))
        .hasMessageContainingAll("2 submissions", "--all");
    assertThat(hasKey("twice")).isTrue();
    var _ = erase(TasksApi.ERASE_TASK, "erased", false);
    var _ = erase(TasksApi.ERASE_TASK, "twice", true);
    Files.delete(log.proof().sealed().require(log.proof().seals().current().seals().getFirst()));
    assertThatThrownBy(() -> erase(TasksApi.ERASE_TASK, "once", false))
        .hasMessageContainingAll("is missing", "--all");
    var _ = erase(TasksApi.ERASE_TASK, "once", true);

    assertThat(List.of("twice", "once", "erased")).noneMatch(this::hasKey);
  }

  @Test
  void plainTask_keepsItsLogs_whileItsSealedNamesakeLosesItsKey() throws IOException {
    run("order", true, "submit");
    sealAndFree();
    run("order", false, "submit");

    assertThatThrownBy(() -> erase(TasksApi.ERASE_TASK, "order", false))
        .hasMessageContainingAll("unencrypted", "--all");
    assertThat(erase(TasksApi.ERASE_TASK, "order", true).notes())
        .anyMatch(note -> note.contains("unencrypted"));

    assertThat(hasKey("order")).isFalse();
    assertThat(entries).map(Erasure::task).contains(new TaskId("order"));
    assertThat(stored.deleted).isNotEmpty().allMatch(group -> group.traces().attempts() == 0);
    assertThat(erase(TasksApi.ERASE_TASK, "order", true).notes())
        .as("a repetition")
        .anyMatch(note -> note.contains("unencrypted"));
  }

  @Test
  void sealedJob_losesItsFilesAndLogs_onceAMissingFileIsBack(@TempDir Path away)
      throws IOException {
    JobName name = new JobName("late");
    ItemPage page = new ItemPage(List.of(new ItemPage.Item("a", null, List.of(file("unstarted")))));
    JobPlan plain =
        new JobPlan(body, List.of(new JobPlan.Page(ItemPageActor.digest(page), 1, 1)), 1);
    JobPlan plan = plans.encrypted(PlanKeys.owner(name), plain, null);
    log.write("ItemPage|" + ItemPageActor.digest(page).hex(), ItemPageActor.EVENTS, List.of(page));
    log.write(
        "Job|late",
        JobActor.EVENTS,
        List.of(
            new JobEvent.Submitted(plan, ADA, log.now()),
            new JobEvent.ItemsEnded(List.of(0), List.of()),
            new JobEvent.Ended()));
    TaskId step = TaskOrigin.Step.idOf(Envelope.GENESIS, 1);
    var _ = new StepLinks(plans.records()).add(new TaskId("job.late.1"), step);
    List.of("job.late.1", step.value(), "job.later.1").forEach(task -> run(task, true, "job"));
    var _ = job("open", false);
    sealAndFree();
    Path sealed = log.proof().sealed().require(log.proof().seals().current().seals().getFirst());
    Files.move(sealed, away.resolve("file"));

    for (int time = 0; time < 2; time++) {
      assertThat(erase(JobsApi.ERASE_JOB, "late", true).notes())
          .anyMatch(note -> note.contains(sealed.getFileName().toString()));
    }
    assertThat(List.of("job.late.1", step.value())).noneMatch(this::hasKey);
    Files.move(away.resolve("file"), sealed);
    stored.deleted.clear();

    assertThat(erase(JobsApi.ERASE_JOB, "late", false).notes()).isEmpty();
    TaskEraser.Group group = stored.deleted.getFirst();
    assertThat(group.tasks()).containsExactly(new TaskId("job.late.1"), step);
    assertThat(group.traces().attempts()).isEqualTo(1);
    assertThat(group.traces().nodes()).hasSize(1);
    assertThat(group.traces().files())
        .containsExactlyInAnyOrder(
            file("unstarted").digest(), file("job.late.1").digest(), file(step.value()).digest());
    assertThatThrownBy(() -> erase(JobsApi.ERASE_JOB, "open", false))
        .hasMessageContaining("unencrypted");
    AuditQuery why = new AuditQuery.WhyResource(ResourceKind.JOBS, "late", log.now());
    try (SealedJournal whole = log.proof().withSealed(Instant.MAX)) {
      ReleaseLog releases =
          ReleaseLog.rootedIn(SigningKey.generate(new SecureRandom()).publicKeys());
      assertThat(Json.write(new JournalAudit(whole, () -> releases).answer(why, _ -> {})))
          .contains("asked to erase job late");
    }
  }

  @Test
  void sealedStep_losesTheFileOfItsResult() throws IOException {
    TaskId step = TaskOrigin.Step.idOf(Envelope.GENESIS, 1);
    byte[] key = keys.find(step, true).toCompletableFuture().join().orElseThrow();
    TaskEvent first = EncryptedSubmissions.of(step, body, ADA.cause("submit"), key);
    NodeId node = new NodeId("a".repeat(64));
    Lease lease = new Lease(step, 1, node, new ComponentId("c"), Version.parse("1.0.0"), 1, 1, 1);
    log.write(
        "Task|" + step,
        TaskActor.EVENTS,
        List.of(
            first,
            new TaskEvent.Placed(1, node, 1, List.of()),
            new TaskEvent.Running(1, List.of(lease)),
            EncryptedSubmissions.success(body, key, "koala".getBytes(StandardCharsets.UTF_8))));
    sealAndFree();

    assertThat(erase(TasksApi.ERASE_TASK, step.value(), false).notes()).isEmpty();

    assertThat(stored.deleted.getFirst().traces().files()).containsExactly(file("koala").digest());
  }

  @Test
  void listOfFilesThatIsGone_isReported_beforeAndAfterSealing() throws IOException {
    TaskFile list = ListedFiles.pack(List.of(file("listed")), 0, _ -> {}).getFirst();
    run("sealed", true, "submit", list);
    sealAndFree();
    run("recent", true, "submit", list);

    for (String task : List.of("sealed", "recent")) {
      assertThat(erase(TasksApi.ERASE_TASK, task, false).notes())
          .singleElement()
          .asString()
          .contains("1 of its lists of files", "stay until they expire");
      assertThat(hasKey(task)).isFalse();
    }
  }

  @Test
  void listOfFilesThatNoTaskHasHad_isErasedAfterItsFiles() {
    TaskFile list =
        ListedFiles.pack(
                List.of(file("listed")), 0, bytes -> stored.lists.put(Digest.of(bytes), bytes))
            .getFirst();
    NetworkTask withList =
        new NetworkTask.RunComponent(
            new ComponentId("c"), VersionRange.ANY, body.work().withFiles(List.of(list)));
    JobPlan plain = new JobPlan(withList, List.of(new JobPlan.Page(Envelope.GENESIS, 1, 0)), 1);
    JobPlan plan = plans.encrypted(PlanKeys.owner(new JobName("unrun")), plain, null);
    log.write(
        "Job|unrun",
        JobActor.EVENTS,
        List.of(new JobEvent.Submitted(plan, ADA, log.now()), new JobEvent.Ended()));

    assertThat(erase(JobsApi.ERASE_JOB, "unrun", false).notes()).isEmpty();

    assertThat(stored.deleted.getFirst().traces().files())
        .containsExactly(file("listed").digest(), list.digest());
  }

  private static TaskFile file(String content) {
    return TaskFile.of("file", InlineFiles.identify(content.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void jobWithASealedNamesake_isErasedOnlyWithIt_andAPlainOneIsNotInTheWay() throws IOException {
    List<String> names = List.of("erasable", "plain");
    List<JobPlan> sealed = names.stream().map(name -> job(name, true)).toList();
    var _ = job("foreign", true);
    sealAndFree();
    names.forEach(name -> job(name, name.equals("erasable")));
    run("job.foreign.1", false, "submit");

    for (String name : names) {
      assertThatThrownBy(() -> erase(JobsApi.ERASE_JOB, name, false)).hasMessageContaining("--all");
      assertThatThrownBy(() -> erase(TasksApi.ERASE_TASK, "job." + name + ".1", false))
          .hasMessageContaining("--all");
    }
    assertThat(sealed).allMatch(plan -> plans.template(plan).isPresent());
    names.forEach(name -> erase(JobsApi.ERASE_JOB, name, true));
    var _ = erase(JobsApi.ERASE_JOB, "foreign", false);

    assertThat(sealed).allMatch(plan -> plans.template(plan).isEmpty());
    assertThat(List.of("job.erasable.1", "job.plain.1", "job.foreign.1")).noneMatch(this::hasKey);
  }

  @Test
  void sealedTaskNamedLikeAnItemOrARun_isErasedWithThemOnlyWithAll() throws IOException {
    List<String> foreign = List.of("job.books.1", "nightly.manual-1", "job.daily.manual-1.1");
    foreign.forEach(task -> run(task, true, "submit"));
    run("weekly.manual-1", true, "schedule");
    run("weekly.own", true, "submit");
    sealAndFree();
    JobPlan books = job("books", true);
    List<String> schedules = List.of("nightly", "daily");
    List<JobPlan> rules = schedules.stream().map(this::rule).toList();
    var _ = rule("weekly");

    assertThatThrownBy(() -> erase(JobsApi.ERASE_JOB, "books", false))
        .hasMessageContainingAll("first job.books.1", "--all");
    assertThatThrownBy(() -> erase(TasksApi.ERASE_TASK, "job.books.1", false))
        .hasMessageContainingAll("first job.books.1", "--all");
    for (String name : schedules) {
      assertThatThrownBy(() -> erase(SchedulesApi.ERASE_SCHEDULE, name, false))
          .hasMessageContainingAll(name + ".manual-1", "--all");
    }
    assertThat(foreign).allMatch(this::hasKey);
    assertThat(rules).allMatch(plan -> plans.template(plan).isPresent());
    assertThat(plans.template(books)).isPresent();
    assertThat(entries).isEmpty();
    var _ = erase(SchedulesApi.ERASE_SCHEDULE, "weekly", false);
    assertThat(List.of("weekly.manual-1", "weekly.own"))
        .map(this::hasKey)
        .containsExactly(false, true);

    Files.delete(log.proof().sealed().require(log.proof().seals().current().seals().getFirst()));
    assertThatThrownBy(() -> erase(JobsApi.ERASE_JOB, "books", false))
        .hasMessageContainingAll("is missing", "--all");
    var _ = erase(JobsApi.ERASE_JOB, "books", true);
    schedules.forEach(name -> erase(SchedulesApi.ERASE_SCHEDULE, name, true));
    assertThat(foreign).noneMatch(this::hasKey);
  }

  @Test
  void sealedCheck_isErasedWithItsSchedule_alsoIfThatWasNeverAdded() throws IOException {
    String check = new ScheduleName("new").check(new UUID(1, 2)).value();
    List<String> tasks = List.of(check, "re" + check, "new.check-1");
    body = of("pipelines", "check");
    tasks.forEach(task -> run(task, true, "submit"));
    sealAndFree();
    var _ = erase(SchedulesApi.ERASE_SCHEDULE, "new", false);
    assertThat(tasks).map(this::hasKey).containsExactly(false, true, true);
  }

  @ParameterizedTest
  @CsvSource({"pipelines,run", "other,check"})
  void otherWorkWithTheIdOfACheck_stays(String component, String operation) throws IOException {
    String id = new ScheduleName("nightly").check(new UUID(1, 2)).value();
    body = of(component, operation);
    run(id, true, "submit");
    var _ = rule("nightly");

    var _ = erase(SchedulesApi.ERASE_SCHEDULE, "nightly", false);
    assertThat(hasKey(id)).isTrue();

    sealAndFree();
    assertThatThrownBy(() -> erase(SchedulesApi.ERASE_SCHEDULE, "nightly", false))
        .hasMessageContainingAll(id, "--all");
    assertThat(hasKey(id)).isTrue();
  }

  @Test
  void sealedItemWhoseKeyALaterTaskUses_isReportedToStay() throws IOException {
    var _ = job("books", true);
    sealAndFree();
    run("job.books.1", true, "submit");

    assertThat(erase(JobsApi.ERASE_JOB, "books", false).notes())
        .anyMatch(note -> note.contains("task erase job.books.1 --all"));
    assertThat(hasKey("job.books.1")).isTrue();
    var _ = erase(TasksApi.ERASE_TASK, "job.books.1", true);
    assertThat(hasKey("job.books.1")).isFalse();
  }

  @Test
  void outcomeThatNobodyFetches_doesNotAnswerForALaterTask() throws Exception {
    run("order", true, "submit");
    stored.deletion = new CompletableFuture<>();
    ErasureRoutes routes = routes(Duration.ZERO);
    assertThat(send(routes, TasksApi.ERASE_TASK, "order", false).done()).isFalse();
    stored.deletion.complete(true);
    Objects.requireNonNull(expiries.poll(30, TimeUnit.SECONDS)).run();
    sealAndFree();
    run("order", true, "submit");

    stored.deletion = new CompletableFuture<>();
    assertThat(send(routes, TasksApi.ERASE_TASK, "order", false).done()).isFalse();
    stored.deletion.complete(true);

    assertThat(expiries.poll(30, TimeUnit.SECONDS)).isNotNull();
    assertThat(hasKey("order")).isFalse();
    assertThat(send(routes, TasksApi.ERASE_TASK, "order", false).erasedTasks()).isEqualTo(1);
  }

  private static NetworkTask of(String component, String operation) {
    return new NetworkTask.RunComponent(
        new ComponentId(component),
        VersionRange.ANY,
        new Work(
            operation,
            new byte[1],
            Work.Requirements.NONE,
            new Work.OnCutOff.Stop(),
            Duration.ofHours(1)));
  }

  private void append(Erasure entry) {
    entries.add(entry);
    log.write(
        Erasure.ENTITY,
        EventCodec.of(KeyValueEvent.class),
        List.of(
            new KeyValueEvent.Put(Erasure.KEY, entry.json().getBytes(StandardCharsets.UTF_8), 1)));
  }

  private void sealAndFree() throws IOException {
    log.seal(LogSealer.FILE_BYTES);
    var _ = log.free();
  }

  private boolean hasKey(String task) {
    return keys.read(new TaskId(task)).isPresent();
  }

  private void run(String name, boolean erasable, String command) {
    run(name, erasable, command, file(name));
  }

  private void run(String name, boolean erasable, String command, TaskFile left) {
    TaskId task = new TaskId(name);
    TaskEvent first =
        erasable
            ? EncryptedSubmissions.of(
                task,
                body,
                ADA.cause(command),
                keys.find(task, true).toCompletableFuture().join().orElseThrow())
            : new TaskEvent.Submitted(task, body, Envelope.GENESIS, ADA.cause(command));
    TaskEvent placed = new TaskEvent.Placed(1, new NodeId("a".repeat(64)), 1, List.of());
    TaskEvent kept = new TaskEvent.LogKept(1, left);
    log.write(
        "Task|" + name,
        TaskActor.EVENTS,
        List.of(first, placed, new TaskEvent.Cancelled(1, "no"), kept));
  }

  private JobPlan rule(String schedule) {
    return plans.encrypted(
        PlanKeys.owner(new ScheduleName(schedule)), new JobPlan(body, List.of(), 1), null);
  }

  private JobPlan job(String name, boolean erasable) {
    JobPlan plain = new JobPlan(body, List.of(new JobPlan.Page(Envelope.GENESIS, 1, 0)), 1);
    JobPlan plan =
        erasable ? plans.encrypted(PlanKeys.owner(new JobName(name)), plain, null) : plain;
    log.write(
        "Job|" + name,
        JobActor.EVENTS,
        List.of(
            new JobEvent.Submitted(plan, ADA, log.now()),
            new JobEvent.ItemsEnded(List.of(0), List.of()),
            new JobEvent.Ended()));
    run("job." + name + ".1", erasable, "job");
    return plan;
  }

  private TasksApi.ErasureFacts erase(Operation<?, ?> operation, String name, boolean all) {
    return send(routes(Duration.ofSeconds(30)), operation, name, all);
  }

  private static TasksApi.ErasureFacts send(
      ErasureRoutes routes, Operation<?, ?> operation, String name, boolean all) {
    ApiRequest request =
        new ApiRequest(
            Map.of("task", name, "job", name, "schedule", name),
            Map.of("all", "" + all),
            new byte[0],
            false,
            new Principal("ada", Role.ADMIN));
    Route route =
        routes.routes().stream()
            .filter(each -> operation.equals(each.operation()))
            .findFirst()
            .orElseThrow();
    return ((Resource) ((ApiResponse.Json) route.handler().handle(request)).value())
        .as(TasksApi.ErasureFacts.class);
  }

  private ErasureRoutes routes(Duration answerAfter) {
    JournalReader journal = h2.store().reader();
    Namesakes namesakes = new Namesakes(journal, () -> log.proof().withSealed(Instant.MAX));
    return new ErasureRoutes(
        new Targets(new EntityEvents(journal), plans, keys, namesakes),
        new TaskEraser(
            journal, namesakes.sealed(), (task, _) -> new TaskReply.Unknown(task), keys, stored),
        _ -> new ErasureLog(journal, this::append),
        (_, _) -> {},
        new ErasureRoutes.Delays(answerAfter, expiries::add));
  }
}
