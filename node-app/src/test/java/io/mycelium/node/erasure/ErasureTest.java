package io.mycelium.node.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleEvent;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.schedule.ScheduleRule;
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
import io.mycelium.audit.proof.SealLog;
import io.mycelium.audit.proof.SealedJournal;
import io.mycelium.audit.retention.Retained;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.content.PageKeys;
import io.mycelium.node.content.PageUploads;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.node.content.StepLinks;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.SharedRecords;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import io.mycelium.runtime.event.Openness;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Erasures on a real store. Most of the work here has keys but no events, as after sealing. */
final class ErasureTest {
  private static final Submitter ADA = new Submitter("ada", "ADMIN", "");
  private static final NodeId WORKER = new NodeId("1".repeat(64));

  @TempDir static Path directory;

  @SuppressWarnings("NullAway.Init")
  private static JournalServer server;

  @SuppressWarnings("NullAway.Init")
  private static JournalStore store;

  private static final Map<String, Audited<String>> HEADS = new HashMap<>();

  private final KeyRecords records = new KeyRecords(store.records());
  private final PlanKeys plans = PlanKeys.of(records);
  private final StoredTaskKeys keys =
      new StoredTaskKeys(store.records(), Runnable::run, new SecureRandom());
  private final Targets targets =
      new Targets(
          new EntityEvents(store.reader()),
          plans,
          keys,
          new Namesakes(
              store.reader(),
              () ->
                  new SealedJournal(
                      store.reader(),
                      new SealLog(store.reader()),
                      _ -> Optional.empty(),
                      Instant.MAX)));
  private final ErasureLog log = new ErasureLog(store.reader(), ErasureTest::append);
  private final Set<Digest> deleted = new HashSet<>();
  private boolean crashes;
  private TaskEraser.Tasks entities = (task, _) -> new TaskReply.Unknown(task);

  @BeforeAll
  static void open() {
    server = JournalServer.start(directory.resolve("journal"), 0);
    store = JournalStores.open(server.connectionFile());
  }

  @AfterAll
  static void close() {
    store.close();
    server.close();
  }

  @Test
  void jobWithoutEvents_losesAllItsKeys_andNoneOfAnotherJobWithItsPage() {
    ItemPage page = plans.uploads().encrypted(page("ada", "bob"));
    ItemPage repeated = plans.uploads().encrypted(page("ada", "bob"));
    JobPlan gone = plans.encrypted(PlanKeys.owner(new JobName("gone")), plan(page), null);
    JobPlan other = plans.encrypted(PlanKeys.owner(new JobName("gone.1")), plan(page), null);
    TaskId step = step("of an item");
    var _ = new StepLinks(records).add(new TaskId("job.gone.2"), step);
    List<TaskId> own = List.of(keyed("job.gone.1"), keyed("job.gone.2"), step);
    TaskId foreign = keyed("job.gone.1.1");

    TasksApi.ErasureFacts facts = erase(targets.job(new JobName("gone"), false));

    assertThat(facts.erasedTasks()).isEqualTo(3);
    assertThat(facts.notes()).singleElement().asString().contains("keys are destroyed");
    assertThat(own).allMatch(task -> keys.read(task).isEmpty());
    assertThat(names()).noneMatch(name -> name.matches("job:gone .*|step:job.gone.*"));
    assertThat(plans.template(gone)).isEmpty();
    for (ItemPage upload : List.of(page, repeated)) {
      assertThatThrownBy(() -> plans.encrypted("job:late ", plan(upload), null))
          .hasMessageContaining("store its items again");
    }
    assertThat(keys.read(foreign)).isPresent();
    assertThat(input(other, page, 1)).contains("bob");
    assertThat(erase(targets.job(new JobName("gone"), false)).done()).as("a repetition").isTrue();
    assertThatThrownBy(() -> targets.job(new JobName("never"), false))
        .hasMessageContaining("no job");
  }

  @Test
  void item_losesOnlyItsOwnKeys_andOneOfABatchIsRefused() {
    ItemPage first = plans.uploads().encrypted(page("a", "b"));
    ItemPage second = plans.uploads().encrypted(page("c", "d", "e", "f"));
    JobPlan plan = plans.encrypted(PlanKeys.owner(new JobName("items")), plan(first, second), null);
    TaskId batch = keyed("job.items.5-6");
    List<TaskId> tasks = List.of(keyed("job.items.3"), keyed("job.items.4"), batch);

    var _ = erase(targets.task(new TaskId("job.items.4"), false));

    assertThat(tasks).map(task -> keys.read(task).isPresent()).containsExactly(true, false, true);
    PageKeys left = plans.page(plan, 2).orElseThrow();
    assertThat(Arrays.copyOfRange(left.keys(), 32, 64)).containsOnly(0);
    assertThat(left.content()).isEmpty();
    assertThat(readable(plan, second)).containsExactly("c", "e", "f");
    assertThatThrownBy(() -> targets.task(new TaskId("job.items.6"), false))
        .hasMessageContaining("task erase job.items.5-6");
    assertThatThrownBy(() -> targets.task(new TaskId("job.items.7"), false))
        .hasMessageContaining("no task");

    var _ = erase(targets.task(batch, false));

    assertThat(readable(plan, second)).containsExactly("c");
    assertThat(input(plan, first, 1)).contains("b");
  }

  @Test
  void scheduleWithoutEvents_losesTheKeysOfAllRulesAndRuns() {
    ScheduleName name = new ScheduleName("nightly");
    ItemPage page = plans.uploads().encrypted(page("nightly"));
    JobPlan first = plans.encrypted(PlanKeys.owner(name), plan(page), null);
    JobPlan run = plans.forRun(new JobName("nightly.manual-1"), first);
    var _ = erase(targets.job(new JobName("nightly.manual-1"), false));
    assertThat(plans.template(run)).isEmpty();
    JobPlan second = plans.encrypted(PlanKeys.owner(name), plan(page), first);
    assertThat(input(plans.forRun(new JobName("nightly.manual-2"), second), page, 0))
        .contains("nightly");
    List<TaskId> tasks =
        List.of(
            keyed("job.nightly.manual-2.1"), keyed("nightly.20270101T0130Z"), keyed("nightly.own"));

    var _ = erase(targets.schedule(name, false));

    assertThat(tasks).map(task -> keys.read(task).isPresent()).containsExactly(false, false, true);
    assertThat(names()).noneMatch(each -> each.contains(":nightly"));
  }

  @Test
  void scheduleWithABase_isErased_withTheRuleOfThatBase() {
    ScheduleName name = new ScheduleName("old");
    String id = "Schedule|old";
    JobPlan erasable = plans.encrypted(PlanKeys.owner(name), plan(), null);
    for (JobPlan plan : List.of(plan(), erasable)) {
      var rule =
          new ScheduleRule(
              "@daily", "UTC", ScheduleRule.Overlap.SKIP, ScheduleRule.Missed.SKIP, plan);
      write(id, ScheduleActor.EVENTS.encode(new ScheduleEvent.RuleSet(rule, ADA, Instant.EPOCH)));
    }
    write(id, ScheduleActor.EVENTS.encode(new ScheduleEvent.Paused()));
    store.removal().trim(Retained.SCHEDULE.baseAt(store.reader(), id, 3), 2);

    var _ = erase(targets.schedule(name, false));

    assertThat(plans.template(erasable)).isEmpty();
    assertThat(new EntityEvents(store.reader()).plans(name))
        .map(JobPlan::isErasable)
        .containsExactly(false, true);
  }

  @Test
  void repeatedItems_areRecognised_andUnusedOnesExpire() {
    ItemPage used = plans.uploads().encrypted(page("same"));
    JobPlan stored = plans.encrypted("job:repeated ", plan(used), null);
    ItemPage unused = plans.uploads().encrypted(page("same"));
    assertThat(used.items().getFirst().input()).isNotEqualTo(bytes("same"));
    assertThat(stored.template().work().input()).isNotEqualTo(bytes("common"));

    assertThat(List.of(plan(unused), plan(page("same"))))
        .allSatisfy(asked -> assertThat(plans.repeated(asked, stored)).contains(stored));
    assertThat(plans.repeated(plan(plans.uploads().encrypted(page("else"))), stored)).isEmpty();
    plans.uploads().expire();
    assertThat(plans.repeated(plan(unused), stored)).isPresent();
    new PageUploads(
            records,
            InstantSource.offset(InstantSource.system(), PageUploads.UNUSED_LIMIT.plusSeconds(1)))
        .expire();

    assertThat(names())
        .contains("page:" + ItemPageActor.digest(used).hex())
        .doesNotContain("page:" + ItemPageActor.digest(unused).hex());
  }

  @Test
  void crash_afterTheKeyOfAStepIsGone_stillDeletesItsStandardOutput() {
    TaskId run = keyed("crashing");
    TaskId step = step("prints");
    var _ = new StepLinks(records).add(run, step);
    write(
        "Task|" + step,
        TaskActor.EVENTS.encode(
            new TaskEvent.Submitted(
                step, plan().template(), Digest.of(new byte[0]), ADA.cause("step"), new byte[32])));
    entities =
        (task, _) ->
            new TaskReply.Description(
                task,
                plan().template(),
                TaskReply.Phase.SUCCEEDED,
                1,
                null,
                "",
                1,
                List.of(),
                keys.read(task).isPresent() ? bytes("printed") : null);
    crashes = true;
    assertThatThrownBy(() -> erase(targets.task(run, false))).hasMessage("crash");
    assertThat(keys.read(step)).isEmpty();

    crashes = false;
    var _ = erase(targets.task(run, false));

    assertThat(deleted).containsExactly(Digest.of(bytes("printed")));
    assertThat(new StepLinks(records).of(run)).isEmpty();
  }

  @Test
  void follower_afterAStart_readsOnlyWhatAKnownNodeStillNeeds(@TempDir Path node)
      throws IOException {
    Path note = node.resolve("applied");
    Function<Set<NodeId>, List<String>> start =
        known -> {
          List<String> applied = new ArrayList<>();
          new ErasureFollower(
                  store.reader(),
                  note,
                  new ErasureFollower.Nodes(
                      entry -> {
                        applied.add(entry.task().value());
                        return List.of();
                      },
                      (_, _) -> Optional.empty(),
                      Set::of,
                      () -> known),
                  (_, _) -> {},
                  InstantSource.system())
              .run();
          return applied;
        };
    append(new Erasure(new TaskId("first"), true, 1, List.of(), List.of(), 0));
    append(new Erasure(new TaskId("on-worker"), true, 1, List.of(WORKER), List.of(), 0));

    assertThat(start.apply(Set.of(WORKER))).containsExactly("first", "on-worker");
    assertThat(start.apply(Set.of()))
        .as("the worker was off, and is removed")
        .containsExactly("on-worker");
    assertThat(start.apply(Set.of())).isEmpty();

    Files.writeString(note, Files.readString(note).replaceFirst(" .*", " " + "0".repeat(64)));
    assertThat(start.apply(Set.of()))
        .as("on a restored journal")
        .containsExactly("first", "on-worker");
  }

  @Test
  void erasedId_getsNewKeysAndLinks_fromAStoreThatRefusesDeletedNames() {
    SharedRecords refusing = refusingDeletedNames();
    StoredTaskKeys again = new StoredTaskKeys(refusing, Runnable::run, new SecureRandom());
    StepLinks links = new StepLinks(new KeyRecords(refusing));
    TaskId item = new TaskId("job.again.1");
    TaskId step = TaskOrigin.Step.idOf(Digest.of(bytes("again")), 1);

    for (int use = 0; use < 3; use++) {
      for (TaskId task : List.of(item, step)) {
        byte[] key = again.find(task, true).toCompletableFuture().join().orElseThrow();
        assertThat(again.find(task, true).toCompletableFuture().join()).contains(key);
        assertThat(again.read(task)).contains(key);
      }
      String link = links.add(item, step);
      assertThat(links.add(item, step)).isEqualTo(link);

      Target target = targets.job(new JobName("again"), false);
      assertThat(target.tasks()).containsExactly(item, step);
      target.tasks().forEach(task -> again.destroy(task).toCompletableFuture().join());
      target.links().forEach(links.records()::delete);

      assertThat(target.tasks()).allMatch(task -> again.read(task).isEmpty());
      assertThat(links.of(item)).isEmpty();
    }
  }

  /** The store, which then behaves as Cassandra does for ten days. */
  private static SharedRecords refusingDeletedNames() {
    Set<String> deletedNames = new HashSet<>();
    return new SharedRecords() {
      @Override
      public Map<String, String> all(String kind) {
        return store.records().all(kind);
      }

      @Override
      public String get(String kind, String name) {
        return store.records().get(kind, name);
      }

      @Override
      public boolean swap(String kind, String name, String expected, String next) {
        if (next.isEmpty()) {
          deletedNames.add(name);
        } else if (deletedNames.contains(name)) {
          return false;
        }
        return store.records().swap(kind, name, expected, next);
      }
    };
  }

  @Test
  void lateEntry_sparesLaterTasksWithItsIds_andStillNamesItsFiles() {
    TaskId gone = new TaskId("used-once");
    TaskId erasable = keyed("used-again");
    TaskId plain = new TaskId("used-again-in-plain");
    write(
        "Task|" + plain,
        TaskActor.EVENTS.encode(
            new TaskEvent.Submitted(
                plain, plan().template(), Digest.of(new byte[0]), ADA.cause("submit"), null)));
    List<Digest> files = List.of(Digest.of(bytes("old")));
    Erasure entry = new Erasure(erasable, true, 2, List.of(WORKER), files, 7);

    assertThat(targets.withoutLaterTasks(entry.ofAll(List.of(erasable, gone, plain))))
        .isEqualTo(entry.ofAll(List.of(gone)));
    assertThat(targets.withoutLaterTasks(entry))
        .isEqualTo(new Erasure(erasable, true, 0, List.of(WORKER), files, 7));
  }

  private TasksApi.ErasureFacts erase(Target target) {
    TaskEraser.StoredFiles files =
        new TaskEraser.StoredFiles() {
          @Override
          public byte[] read(StoredFile list) {
            throw new UnsupportedOperationException("no task here has a list");
          }

          @Override
          public Set<Digest> stored(List<Digest> some) {
            return Set.of();
          }

          @Override
          public void delete(List<TaskEraser.Group> groups, ErasureLog entries, Tally tally) {
            if (crashes) {
              throw new IllegalStateException("crash");
            }
            groups.forEach(group -> deleted.addAll(group.traces().files()));
          }
        };
    Tally tally = new Tally();
    new TaskEraser(store.reader(), targets.namesakes().sealed(), entities, keys, files)
        .erase(target, log, tally);
    return tally.result(target.notes());
  }

  private List<String> names() {
    List<String> names = new ArrayList<>();
    records.forEachName(names::add);
    return names;
  }

  private TaskId keyed(String id) {
    var _ = keys.find(new TaskId(id), true).toCompletableFuture().join();
    return new TaskId(id);
  }

  private TaskId step(String work) {
    return keyed(TaskOrigin.Step.idOf(Digest.of(bytes(work)), 1).value());
  }

  private Optional<String> input(JobPlan plan, ItemPage page, int position) {
    int first =
        plan.pages().stream()
            .takeWhile(each -> !each.digest().equals(ItemPageActor.digest(page)))
            .mapToInt(JobPlan.Page::items)
            .sum();
    return plans
        .page(plan, first)
        .flatMap(found -> found.decrypted(position, page.items().get(position)))
        .map(item -> new String(Objects.requireNonNull(item.input()), StandardCharsets.UTF_8));
  }

  private List<String> readable(JobPlan plan, ItemPage page) {
    return IntStream.range(0, page.items().size())
        .boxed()
        .flatMap(at -> input(plan, page, at).stream())
        .toList();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static ItemPage page(String... inputs) {
    return new ItemPage(
        IntStream.range(0, inputs.length)
            .mapToObj(at -> new ItemPage.Item("line-" + at, bytes(inputs[at]), List.of()))
            .toList());
  }

  private static JobPlan plan(ItemPage... pages) {
    Work work =
        new Work(
            "run",
            bytes("common"),
            Work.Requirements.NONE,
            new Work.OnCutOff.Stop(),
            Duration.ofHours(1));
    return new JobPlan(
        new NetworkTask.RunComponent(new ComponentId("c"), VersionRange.ANY, work),
        Stream.of(pages)
            .map(
                page ->
                    new JobPlan.Page(
                        ItemPageActor.digest(page),
                        page.items().size(),
                        0,
                        page.encryption() == null ? null : true))
            .toList(),
        1);
  }

  private static void append(Erasure entry) {
    write(
        Erasure.ENTITY,
        EventCodec.of(KeyValueEvent.class)
            .encode(new KeyValueEvent.Put(Erasure.KEY, bytes(entry.json()), 1)));
  }

  private static void write(String entity, Payload payload) {
    Audited<String> head = HEADS.getOrDefault(entity, Audited.empty(entity, ""));
    Envelope next =
        head.seal(payload, HybridTime.next(Instant.EPOCH, head.time()), 1, ADA.cause("test"));
    var _ = store.events().append(List.of(NewEvent.sealed(next, "E")), Openness.CLOSED).join();
    HEADS.put(entity, Audited.at(next, ""));
  }
}
