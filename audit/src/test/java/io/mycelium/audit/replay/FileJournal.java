package io.mycelium.audit.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.actors.release.ReleaseLogActor;
import io.mycelium.actors.release.ReleaseLogEvent;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.step.StepLogActor;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.routes.AuditApi.Explanation;
import io.mycelium.persistence.MemoryJournal;
import io.mycelium.runtime.lifecycle.Lease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A journal in memory with tasks, jobs and runs that pass files on, and their stored lists. */
final class FileJournal extends MemoryJournal {
  static final Instant NOW = Instant.parse("2026-03-01T14:00:00Z");
  static final ComponentId BOOKS = new ComponentId("books");
  static final Version VERSION = Version.parse("1.0.0");
  static final Cause ADA = Cause.of("ada", "submit");

  private static final NodeId NODE = new NodeId("ab".repeat(32));
  static final SigningKey ROOT = SigningKey.generate(new SecureRandom());
  static final SigningKey PUBLISHER = SigningKey.generate(new SecureRandom());
  private static final ReleaseLog RELEASES = ReleaseLog.rootedIn(ROOT.publicKeys());

  private final Map<Digest, byte[]> lists = new HashMap<>();

  static TaskFile file(String name, String content) {
    return TaskFile.of(name, InlineFiles.identify(content.getBytes(UTF_8)));
  }

  static NetworkTask body(String operation, List<TaskFile> files, Scheduling options) {
    Work work =
        new Work(
            operation,
            new byte[0],
            Work.Requirements.NONE,
            new Work.OnCutOff.Stop(),
            Duration.ofHours(1),
            files,
            options);
    return new NetworkTask.RunComponent(BOOKS, VersionRange.ANY, work);
  }

  /** Stores the files as lists. */
  List<TaskFile> listed(List<TaskFile> files) {
    return ListedFiles.pack(files, 0, list -> lists.put(Digest.of(list), list));
  }

  /** The answer of a fleet, or of an export, which has no lists. */
  Explanation ask(AuditQuery query, boolean export) {
    return ask(query, export, Explanation.class);
  }

  <T> T ask(AuditQuery query, boolean export, Class<T> type) {
    JournalAudit.Beside none = JournalAudit.Beside.NONE;
    JournalAudit.Beside beside =
        export
            ? none
            : new JournalAudit.Beside(
                none.sboms(),
                none.keys(),
                list -> Objects.requireNonNull(lists.get(list.digest())),
                none.clock());
    Map<String, Object> answer =
        new JournalAudit(this, () -> RELEASES, null, beside).answer(query, _ -> {});
    return Records.read(Json.MAPPER.valueToTree(answer), type);
  }

  /** Publishes the release that all tasks run. */
  void publish(Path folder) throws IOException {
    Path bundle = folder.resolve("books.bundle");
    Path content = Files.writeString(folder.resolve("content"), "code");
    var _ =
        new PreparedBundle(
                Declaration.of(BOOKS, VERSION, "books.Main", "books"),
                Map.of("lib/books.jar", content))
            .sign(PUBLISHER, bundle);
    try (BundleReader reader = BundleReader.open(bundle)) {
      ReleaseLog log = RELEASES;
      for (ReleaseStatement said :
          List.of(
              new ReleaseStatement.Delegate(new NamePattern("books"), PUBLISHER.publicKeys()),
              ReleaseStatement.Publish.of(
                  ComponentSignatureVerifier.verify(reader.envelope(), PUBLISHER.publicKeys())))) {
        SignedStatement signed =
            SignedStatement.sign(
                said, ROOT.id(), said instanceof ReleaseStatement.Publish ? PUBLISHER : ROOT);
        log = log.replayed(signed);
        write(
            PastReleases.ENTITY,
            ADA,
            ReleaseLogActor.EVENTS.encode(
                new ReleaseLogEvent.Appended(
                    log.head().lastIndex(), log.head().root(), signed.cose())));
      }
    }
  }

  void erase(String task) {
    Erasure entry = new Erasure(new TaskId(task), false, 0, List.of(), List.of(), 0);
    write(
        Erasure.ENTITY,
        ADA,
        KeyValueActor.EVENTS.encode(
            new KeyValueEvent.Put(Erasure.KEY, entry.json().getBytes(UTF_8), 1)));
  }

  void task(String id, Cause cause, TaskEvent event) {
    write(Kind.TASK.prefix() + id, cause, Kind.TASK.events().encode(event));
  }

  void submit(String id, Cause cause, NetworkTask body) {
    task(id, cause, new TaskEvent.Submitted(new TaskId(id), body, Envelope.GENESIS, cause));
  }

  void start(String id, ComponentId component) {
    Lease lease = new Lease(new TaskId(id), 1, NODE, component, VERSION, 1, 1, 1);
    task(id, ADA, new TaskEvent.Placed(1, NODE, 1, List.of()));
    task(id, ADA, new TaskEvent.Running(1, List.of(lease)));
  }

  void succeed(String id, String result, List<TaskFile> outputs) {
    start(id, BOOKS);
    task(
        id,
        ADA,
        new TaskEvent.Succeeded(1, result.getBytes(UTF_8), new AttemptFiles(outputs, null)));
  }

  /** A task whose operation is its id. */
  void plain(String id, List<TaskFile> inputs, List<TaskFile> outputs) {
    submit(id, ADA, body(id, inputs, Scheduling.NONE));
    succeed(id, "", outputs);
  }

  /** Submits a task for a step of a run, and records that it ran. */
  void step(String run, String step, List<String> needs, String item, List<TaskFile> inputs) {
    String task = step + "-" + item + "-" + run;
    submit(
        task, new Cause("ada", "step", null, run + " 0123"), body(step, inputs, Scheduling.NONE));
    mark(run, step, needs, new StepsRecorded.Item(item, task, "ran"));
  }

  void mark(String run, String step, List<String> needs, StepsRecorded.Item item) {
    StepsRecorded.Step news =
        new StepsRecorded.Step(step, needs, "books@1.0.0", step, "succeeded", 1, "", List.of(item));
    write(
        StepLogActor.entityOf(new TaskId(run)),
        ADA,
        StepLogActor.EVENTS.encode(new StepsRecorded(1, run, List.of(news))));
  }

  JobPlan job(String name, Scheduling options, @Nullable Recipe recipe, List<ItemPage.Item> items) {
    ItemPage page = new ItemPage(items);
    Digest digest = ItemPageActor.digest(page);
    write(Kind.prefixOf(ItemPageActor.KEY) + digest, ADA, ItemPageActor.EVENTS.encode(page));
    JobPlan plan =
        new JobPlan(
                body("count", List.of(), options),
                List.of(new JobPlan.Page(digest, items.size(), items.size())),
                4)
            .withRecipe(recipe);
    job(name, new JobEvent.Submitted(plan, new Submitter("ada", "ADMIN", ""), NOW));
    return plan;
  }

  void job(String name, JobEvent event) {
    write(Kind.prefixOf(JobActor.KEY) + name, ADA, JobActor.EVENTS.encode(event));
  }

  private void write(String id, Cause cause, Payload payload) {
    append(id, NOW, cause, payload);
  }
}
