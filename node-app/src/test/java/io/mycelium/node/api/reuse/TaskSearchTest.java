package io.mycelium.node.api.reuse;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCauses;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.ComponentId;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.audit.proof.H2Log;
import io.mycelium.audit.proof.SignedLog;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.release.AppendResult;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.TrustView;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.node.api.task.RecentTasks;
import io.mycelium.node.api.task.TaskBodies;
import io.mycelium.runtime.HiddenInput;
import io.mycelium.runtime.lifecycle.Lease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TaskSearchTest {
  private static final ComponentId COUNT = new ComponentId("count");
  private static final Version VERSION = Version.parse("1.0.0");
  private static final Digest KEY = Envelope.GENESIS;
  private static final NetworkTask BODY =
      TaskBodies.of(TaskTemplate.of("count", "main").submission("books"));
  private static final SharedTasks.Asker JOB =
      new SharedTasks.Asker(
          new Principal("ada", Role.OPERATOR),
          "job.books",
          new Recipe(COUNT, VERSION, KEY, KEY, List.of(), false),
          new TreeMap<>(),
          false);

  @Test
  void ownSuccess_whoseOutputsAreBack_countsOnlyOnceItsRepetitionHasEnded(
      @TempDir Path journal, @TempDir Path node, @TempDir Path bundles) throws IOException {
    try (H2Log h2 = new H2Log(journal)) {
      SignedLog log = new SignedLog(h2.store(), node);
      TaskSearch search =
          new TaskSearch(
              new NoEntities(), h2.store().reader(), published(bundles), _ -> Optional.empty());
      TaskId first = start(log, 1, JOB);
      write(log, first, new TaskEvent.Succeeded(1, new byte[0]));
      TaskId second = start(log, 2, JOB);

      assertThat(search.find(JOB, KEY, BODY.work()).task()).isEqualTo(second);
      write(log, second, new TaskEvent.Cancelled(1, "no"));
      assertThat(search.find(JOB, KEY, BODY.work()).task()).isEqualTo(first);
    }
  }

  @Test
  void rerun_replacesTheResult_onceItHasSucceeded_andThatOfALimitedTokenOnlyForIt(
      @TempDir Path journal, @TempDir Path node, @TempDir Path bundles) throws IOException {
    try (H2Log h2 = new H2Log(journal)) {
      SignedLog log = new SignedLog(h2.store(), node);
      Set<TaskId> gone = new HashSet<>();
      ComponentRegistry registry = published(bundles);
      TaskSearch search =
          new TaskSearch(
              new NoEntities(),
              h2.store().reader(),
              registry,
              task -> Optional.of("gone").filter(_ -> gone.contains(task.first().task())));
      Recipe recipe = recipeIn(registry);
      Principal limited = new Principal("bob", Role.OPERATOR, List.of("count"), "");
      Function<Principal, TaskId> taken =
          who -> search.find(asker(who, recipe, "later 1", false), KEY, BODY.work()).task();
      TaskId first = succeed(log, start(log, 1, JOB));

      SharedTasks.Asker own = asker(limited, recipe, "run 1", true);
      assertThat(search.find(own, KEY, BODY.work()).launch().reason()).contains("repeat");
      TaskId second = succeed(log, start(log, 2, own));
      assertThat(search.find(own, KEY, BODY.work()).task()).isEqualTo(second);
      assertThat(taken.apply(limited)).isEqualTo(second);
      assertThat(taken.apply(JOB.who())).isEqualTo(first);

      TaskId third = start(log, 3, asker(JOB.who(), recipe, "run 2", true));
      assertThat(taken.apply(JOB.who())).isEqualTo(first);
      var _ = succeed(log, third);
      assertThat(List.of(limited, JOB.who())).map(taken).containsOnly(third);

      gone.add(third);
      assertThat(taken.apply(JOB.who()))
          .as("a replaced result does not come back")
          .isEqualTo(TaskOrigin.Step.idOf(KEY, 4));
    }
  }

  @ParameterizedTest
  @CsvSource({"MACHINE, without the sandbox", "STATE, state folder"})
  void resultWithAHiddenInput_isTakenOnlyByItsRun_orOnRequest(
      HiddenInput hiddenInput,
      String cause,
      @TempDir Path journal,
      @TempDir Path node,
      @TempDir Path bundles)
      throws IOException {
    try (H2Log h2 = new H2Log(journal)) {
      SignedLog log = new SignedLog(h2.store(), node);
      ComponentRegistry registry = published(bundles);
      Recipe recipe = recipeIn(registry);
      Function<SharedTasks.Asker, SharedTasks.Found> found =
          asker -> searchIn(h2, registry).find(asker, KEY, BODY.work());
      SharedTasks.Asker run = asker(JOB.who(), recipe, "run 1", false);
      TaskId first = start(log, 1, run);
      var report = new RunnerReport.Succeeded(first, 1, new byte[0], null, null, hiddenInput);
      log.write(
          "Task|" + first,
          TaskActor.EVENTS,
          List.of(new TaskEvent.Succeeded(1, new byte[0])),
          TaskCauses.ofReport(report, run.cause()));

      SharedTasks.Asker later = asker(JOB.who(), recipe, "later 1", false);
      assertThat(found.apply(later).launch().reason()).contains(cause, "reuse: true");
      assertThat(
              List.of(
                  run,
                  asker(JOB.who(), recipe, "run retried", false),
                  new SharedTasks.Asker(JOB.who(), "job.a 1", recipe, run.settings(), false)))
          .map(asker -> found.apply(asker).task())
          .containsOnly(first);

      TaskId confined = succeed(log, start(log, 2, asker(JOB.who(), recipe, "other 1", false)));
      assertThat(found.apply(later).task()).isEqualTo(confined);
    }
  }

  @Test
  void result_fromBeforeAStateFolderWasFilled_isTakenOnlyByItsRun_orOnRequest(
      @TempDir Path journal, @TempDir Path node, @TempDir Path bundles) throws IOException {
    try (H2Log h2 = new H2Log(journal)) {
      SignedLog log = new SignedLog(h2.store(), node);
      ComponentRegistry registry = published(bundles);
      Recipe recipe = recipeIn(registry);
      TaskSearch search = searchIn(h2, registry);
      Function<SharedTasks.Asker, SharedTasks.Found> found =
          asker -> search.find(asker, KEY, BODY.work());
      Consumer<String> fill =
          component ->
              log.write(
                  "KeyValue|core:state-folders",
                  KeyValueActor.EVENTS,
                  List.of(new KeyValueEvent.Put(component, new byte[0], 1)));
      SharedTasks.Asker run = asker(JOB.who(), recipe, "run 1", false);
      SharedTasks.Asker later = asker(JOB.who(), recipe, "later 1", false);
      TaskId first = succeed(log, start(log, 1, run));

      fill.accept("another");
      assertThat(found.apply(later).task()).isEqualTo(first);

      fill.accept("count");
      assertThat(found.apply(later).launch().reason()).contains("state folder", "reuse: true");
      assertThat(
              List.of(
                  run,
                  asker(JOB.who(), recipe, "run retried", false),
                  new SharedTasks.Asker(JOB.who(), "job.a 1", recipe, run.settings(), false)))
          .map(asker -> found.apply(asker).task())
          .containsOnly(first);
    }
  }

  @Test
  void openStep_whichMaySucceedWithKilledProcesses_isJoinedOnlyByARun(
      @TempDir Path journal, @TempDir Path node, @TempDir Path bundles) throws IOException {
    try (H2Log h2 = new H2Log(journal)) {
      SignedLog log = new SignedLog(h2.store(), node);
      ComponentRegistry registry = published(bundles);
      Recipe recipe = recipeIn(registry);
      Function<String, TaskId> taken =
          trace ->
              searchIn(h2, registry)
                  .find(asker(JOB.who(), recipe, trace, false), KEY, BODY.work())
                  .task();
      List<String> others = List.of("task-1", "job.a 1");
      TaskId step = start(log, 1, asker(JOB.who(), recipe, "run 1", false));

      assertThat(taken.apply("later 1")).isEqualTo(step);
      assertThat(others).map(taken).containsOnly(TaskOrigin.Step.idOf(KEY, 2));
      var _ = succeed(log, step);
      assertThat(others).map(taken).containsOnly(step);
    }
  }

  @Test
  void unfinishedRerun_outdatesEarlierResults_alsoAfterASealingAndALaterRerunOfOtherItems(
      @TempDir Path journal, @TempDir Path node, @TempDir Path bundles) throws IOException {
    try (H2Log h2 = new H2Log(journal)) {
      SignedLog log = new SignedLog(h2.store(), node);
      ComponentRegistry registry = published(bundles);
      Recipe recipe = recipeIn(registry);
      KeyValueStore store = new RerunStore(log);
      UnfinishedReruns reruns = new UnfinishedReruns(h2.store().reader());
      Principal limited = new Principal("bob", Role.OPERATOR, List.of("count"), "");
      Function<Principal, TaskId> taken =
          who ->
              searchIn(h2, registry)
                  .find(asker(who, recipe, "later 1", false), KEY, BODY.work())
                  .task();
      TaskId old = succeed(log, start(log, 1, JOB));
      TaskId next = TaskOrigin.Step.idOf(KEY, 2);

      reruns.begin(asker(JOB.who(), recipe, "other 1", true), "s", "another", store);
      reruns.begin(asker(JOB.who(), recipe, "whole 1", true), "s", "main", store);
      reruns.finish("whole 1", "s", store);
      reruns.begin(asker(limited, recipe, "theirs 1", true), "s", "main", store);
      assertThat(List.of(JOB.who(), limited)).map(taken).containsExactly(old, next);

      reruns.begin(asker(JOB.who(), recipe, "failed 1", true), "s", "main", store);
      reruns.begin(asker(JOB.who(), recipe, "few 1", true), "s", "main", store);
      reruns.finish("few 1", "s", store);
      log.run("failed");
      log.seal(1 << 20);
      // A recent task keeps the others of its key.
      write(log, start(log, 2, JOB), new TaskEvent.Cancelled(1, "no"));
      assertThat(log.free()).isEqualTo(1);
      assertThat(taken.apply(JOB.who())).isEqualTo(TaskOrigin.Step.idOf(KEY, 3));

      TaskId fresh = succeed(log, start(log, 3, JOB));
      assertThat(List.of(JOB.who(), limited)).map(taken).containsOnly(fresh);
    }
  }

  @Test
  void reusedResult_isKeptDespiteTheRerunOfAnotherRun_unlessItsOutputsAreGone(
      @TempDir Path journal, @TempDir Path node, @TempDir Path bundles) throws IOException {
    try (H2Log h2 = new H2Log(journal)) {
      SignedLog log = new SignedLog(h2.store(), node);
      ComponentRegistry registry = published(bundles);
      SharedTasks.Asker run = asker(JOB.who(), recipeIn(registry), "run 1", false);
      SharedTasks.Asker other = asker(JOB.who(), run.recipe(), "other 1", true);
      TaskId first = succeed(log, start(log, 1, JOB));
      List<TaskSearch.Wanted> wanted = List.of(new TaskSearch.Wanted(KEY, BODY.work(), first));
      TaskSearch search =
          new TaskSearch(
              new NoEntities(),
              h2.store().reader(),
              registry,
              task -> Optional.of("gone").filter(_ -> task.first().task().equals(first)));

      new UnfinishedReruns(h2.store().reader()).begin(other, "s", "main", new RerunStore(log));
      assertThat(search.findAll(run, wanted, 1, _ -> true).getFirst().task()).isEqualTo(first);

      TaskId second = succeed(log, start(log, 2, other));
      SharedTasks.Found kept = search.findAll(run, wanted, 1, _ -> true).getFirst();
      assertThat(kept.task()).isEqualTo(first);
      assertThat(kept.isOwn()).isFalse();
      assertThat(search.findAll(run, wanted, 1, _ -> false).getFirst().task()).isEqualTo(second);
    }
  }

  @Test
  void group_endsWhenItsRoomIsUsed_andTakesNoTaskWhoseOutputsAreGone(
      @TempDir Path journal, @TempDir Path node, @TempDir Path bundles) throws IOException {
    try (H2Log h2 = new H2Log(journal)) {
      SignedLog log = new SignedLog(h2.store(), node);
      TaskSearch search =
          new TaskSearch(
              new NoEntities(), h2.store().reader(), published(bundles), _ -> Optional.of("gone"));
      TaskId done = succeed(log, start(log, 1, JOB));
      Digest other = Digest.of(new byte[1]);
      TaskId free = TaskOrigin.Step.idOf(other, 1);
      List<TaskSearch.Wanted> wanted =
          Stream.of(KEY, KEY, other, KEY, other, KEY)
              .map(key -> new TaskSearch.Wanted(key, BODY.work()))
              .toList();

      assertThat(search.findAll(JOB, wanted, 2, kept -> kept.size() == 3))
          .map(SharedTasks.Found::task)
          .containsExactly(done, done, free, done, free);
      TaskId again = TaskOrigin.Step.idOf(KEY, 2);
      assertThat(search.findAll(JOB, wanted, 2, _ -> false))
          .map(SharedTasks.Found::task)
          .containsExactly(again, again);
    }
  }

  @Test
  void recentTask_hasEachNewEvent(@TempDir Path journal, @TempDir Path node) throws IOException {
    try (H2Log h2 = new H2Log(journal)) {
      SignedLog log = new SignedLog(h2.store(), node);
      RecentTasks recent = new RecentTasks(h2.store().reader());
      assertThat(recent.find(TaskOrigin.Step.idOf(KEY, 1))).isEmpty();
      TaskId task = start(log, 1, JOB);

      assertThat(recent.find(task)).containsSame(recent.find(task).orElseThrow());
      assertThat(recent.find(succeed(log, task)).orElseThrow().hasSucceeded()).isTrue();
    }
  }

  private static Recipe recipeIn(ComponentRegistry registry) {
    Digest content =
        Recipe.contentOf(registry.log().release(COUNT, VERSION).stream().toList(), COUNT, "main");
    return new Recipe(COUNT, VERSION, content, KEY, List.of(), false);
  }

  private static TaskSearch searchIn(H2Log h2, ComponentRegistry registry) {
    return new TaskSearch(new NoEntities(), h2.store().reader(), registry, _ -> Optional.empty());
  }

  private static SharedTasks.Asker asker(
      Principal who, Recipe recipe, String trace, boolean reruns) {
    return new SharedTasks.Asker(
        who, trace, recipe, new TreeMap<>(Map.of(Long.MIN_VALUE, KEY)), false, reruns, false);
  }

  private static TaskId succeed(SignedLog log, TaskId task) {
    write(log, task, new TaskEvent.Succeeded(1, new byte[0]));
    return task;
  }

  private static TaskId start(SignedLog log, int number, SharedTasks.Asker by) {
    TaskId task = TaskOrigin.Step.idOf(KEY, number);
    NodeId node = new NodeId("a".repeat(64));
    write(
        log,
        task,
        new TaskEvent.Submitted(task, BODY, KEY, by.cause()),
        new TaskEvent.Placed(1, node, 1, List.of()),
        new TaskEvent.Running(1, List.of(new Lease(task, 1, node, COUNT, VERSION, 1, 1, 1))));
    return task;
  }

  private static void write(SignedLog log, TaskId task, TaskEvent... events) {
    log.write("Task|" + task, TaskActor.EVENTS, List.of(events));
  }

  private static ComponentRegistry published(Path folder) throws IOException {
    SigningKey key = SigningKey.generate(new SecureRandom());
    Path bundle = folder.resolve("count.bundle");
    BundleWriter.write(
        Declaration.of(COUNT, VERSION, "count.Count", "count"),
        Map.of("a.jar", Files.writeString(folder.resolve("a.jar"), "count")),
        key,
        bundle);
    SigningKey root = SigningKey.generate(new SecureRandom());
    ReleaseLog log = ReleaseLog.rootedIn(root.publicKeys());
    try (BundleReader reader = BundleReader.open(bundle)) {
      TrustView trust = TrustView.of(NamePattern.ALL, key.publicKeys());
      for (ReleaseStatement statement :
          List.of(
              new ReleaseStatement.Delegate(NamePattern.ALL, key.publicKeys()),
              ReleaseStatement.Publish.of(
                  ComponentSignatureVerifier.verify(reader.envelope(), trust)))) {
        SigningKey signer = statement instanceof ReleaseStatement.Delegate ? root : key;
        SignedStatement signed = SignedStatement.sign(statement, log.firstKey().id(), signer);
        log = ((AppendResult.Appended) log.append(signed)).log();
      }
    }
    return new ComponentRegistry(log);
  }

  /** Writes each put to the journal, as the store's entity does. */
  private static final class RerunStore implements KeyValueStore {
    private final SignedLog log;
    private long version;

    RerunStore(SignedLog log) {
      this.log = log;
    }

    @Override
    public Optional<Entry> get(String key) {
      return Optional.empty();
    }

    @Override
    public WriteResult put(String key, byte[] value, long expectedVersion) {
      if (expectedVersion != version) {
        return new WriteResult.Conflict(version);
      }
      version++;
      log.write(
          UnfinishedReruns.ENTITY,
          KeyValueActor.EVENTS,
          List.of(new KeyValueEvent.Put(key, value, version)));
      return new WriteResult.Written(version);
    }

    @Override
    public List<Entry> list(String prefix) {
      throw new UnsupportedOperationException();
    }

    @Override
    public WriteResult delete(String key, long expectedVersion) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Registration watch(String prefix, Consumer<Entry> listener) {
      throw new UnsupportedOperationException();
    }
  }

  private static final class NoEntities implements Entities {
    @Override
    public <M> void tell(EntityTypeKey<M> key, String id, M message) {
      throw new AssertionError("a search starts no entity: " + id);
    }

    @Override
    public <M, R> CompletionStage<R> ask(
        EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> message, Duration timeout) {
      throw new AssertionError("a search starts no entity: " + id);
    }
  }
}
