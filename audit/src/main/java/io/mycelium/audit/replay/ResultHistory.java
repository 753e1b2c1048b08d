package io.mycelium.audit.replay;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.Batch;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.attest.Attestation;
import io.mycelium.audit.attest.Provenance;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Collects the {@link Provenance} of one result along its {@link Lineage}.
 *
 * <p>INVARIANT: every step is readable by the asker, and names only files that the result needed.
 */
final class ResultHistory implements Lineage.Observer {
  /** No read is limited in time; {@link History#resolveIdsAt} chooses among tasks with one id. */
  private static final Instant END = Instant.MAX;

  private record UnclearInput(Provenance.File file, String task, String origin) {}

  private final History history;
  private final AuditQuery.Attest query;
  private final ReleaseLog releases;
  private final StoredLists lists;
  private final Runs runs;
  private final Lineage lineage;
  private final EarlierSteps earlier;

  /** The index of the last erasure that names each id. */
  private final Map<String, Long> erasures = new HashMap<>();

  private final List<Provenance.Step> steps = new ArrayList<>();
  private final Set<Provenance.Bundle> bundles = new LinkedHashSet<>();
  private final Set<String> gaps = new LinkedHashSet<>();
  private final Set<UnclearInput> unclear = new LinkedHashSet<>();

  /** The first name of each subject and input, by digest. */
  private final Map<String, String> needed = new HashMap<>();

  /** The first name of each input, by digest. A subject may have the same content. */
  private final Map<String, String> inputNames = new HashMap<>();

  private final Map<String, Provenance.Given> given = new TreeMap<>();

  /** The distinct work that has made the asked file. */
  private final Set<String> makers = new HashSet<>();

  private long bytes;

  ResultHistory(History history, AuditQuery.Attest query, ReleaseLog releases, StoredLists lists) {
    this.history = history;
    this.query = query;
    this.releases = releases;
    this.lists = lists;
    this.runs = new Runs(history, END);
    this.earlier = new EarlierSteps(runs);
    this.lineage = new Lineage(history, END, runs, lists, new HashSet<>()).observedBy(this);
    history.chain(
        Erasure.ENTITY,
        END,
        (index, envelope) ->
            Erasure.of(envelope).stream()
                .flatMap(entry -> entry.tasks().stream())
                .forEach(task -> erasures.put(task.value(), index)));
  }

  Provenance collect() {
    List<Provenance.File> subjects = query.isFile() ? ofFile() : ofTask();
    List<Provenance.Step> ordered =
        steps.stream()
            .map(step -> step.keeping(needed::containsKey))
            .sorted(Comparator.comparingLong(step -> step.events().getLast().index()))
            .toList();
    EarlierSteps.Cover cover = earlier.coverOf(ordered);
    unclear.forEach(
        input ->
            gap(
                Provenance.gapOf(
                    cover.input(input.task(), input.file()), input.task(), input.origin())));
    return new Provenance(
        subjects,
        ordered.stream().map(cover::step).toList(),
        given.values().stream().map(cover::given).toList(),
        List.copyOf(bundles),
        List.copyOf(gaps),
        Map.of());
  }

  private List<Provenance.File> ofFile() {
    FileTrail trail =
        FileTrail.search(history, query.name(), runs, lists, this::counts, this::addMaker)
            .orElseThrow(this::unmade);
    FileTrail.Mention origin = trail.origin();
    var _ = history.resolveIdsAt(origin.envelope());
    String name = origin.file().name();
    int item = lineage.task(origin.task()).itemOf(origin.file());
    requireKnownOutcome(lineage.task(origin.task()), item);
    TaskFile file =
        TaskFile.of(
            name.substring(item == 0 ? 0 : Batch.filePrefix(item).length()),
            origin.file().content());
    List<Provenance.File> subjects = need(List.of(file));
    earlier.addRoot(origin.task());
    var _ = lineage.ofFile(origin);
    if (steps.isEmpty()) {
      throw unmade();
    }
    return subjects;
  }

  /**
   * Logs and the files of failed attempts are no results. The lineage must keep no task yet, since
   * ids are not resolved.
   */
  private boolean counts(FileTrail.Mention mention) {
    return (mention.role() == FileTrail.Role.INPUT
            || (mention.role() != FileTrail.Role.LOG
                && mention.event() instanceof TaskEvent.Succeeded))
        && (query.asker().components().isEmpty()
            || mayRead(new TracedTask(mention.task(), history, END, lists)));
  }

  /** Refuses a second maker unless it repeats the first: the asker may mean either. */
  private void addMaker(FileTrail.Mention made) {
    TracedTask task = new TracedTask(made.task(), history, END, lists);
    int item = Batch.numberOf(made.file());
    boolean unknown = task.isAbsent() || task.isErasable() || history.isIdReused(made.envelope());
    makers.add(
        unknown
            ? made.envelope().digest() + " " + item
            : new RecordedStep(events(task), task.itemOf(made.file())).work(lists));
    if (makers.size() > 1) {
      throw new AuditException(
          Outcome.Reason.INVALID,
          "several tasks or items made a file with the digest %s; name yours with 'mycelium audit attest task ID' or 'mycelium audit attest run ID'"
              .formatted(query.name()));
    }
  }

  /** A batch keeps the files of a failed item, and only its result says which have failed. */
  private static void requireKnownOutcome(TracedTask task, int item) {
    if (item > 0 && task.isErasable()) {
      throw new AuditException(
          Outcome.Reason.INVALID,
          "the result of an erasable batch is encrypted, so it does not show whether %s has succeeded; attest a task that ran after the job, or run the job again"
              .formatted(task.nameOf(item)));
    }
  }

  private AuditException unmade() {
    return new AuditException(
        Outcome.Reason.NOT_FOUND,
        "no successful task%s is known to have made a file with the digest %s. An edited file has another digest; for an erasable result, or a file in an expired list, use 'mycelium audit attest task ID'"
            .formatted(ofAsker(), query.name()));
  }

  private String ofAsker() {
    return query.asker().components().isEmpty() ? "" : " that this token may read";
  }

  private List<Provenance.File> ofTask() {
    String asked = query.name();
    String id =
        history.first(Kind.TASK.prefix() + asked).isPresent()
            ? asked
            : Lookup.batchOf(history, asked, END).orElse(asked);
    TracedTask task = lineage.task(id);
    if (task.isAbsent() || !mayRead(task)) {
      throw new AuditException(
          Outcome.Reason.NOT_FOUND,
          "there is no task '%s'%s; give a whole id from 'mycelium get tasks'"
              .formatted(asked, ofAsker()));
    }
    int item =
        !id.equals(asked) && TaskOrigin.claimedBy(new TaskId(asked)) instanceof TaskOrigin.Item own
            ? own.first() + 1
            : 0;
    requireKnownOutcome(task, item);
    NavigableMap<Long, Envelope> events = events(task);
    RecordedStep step = new RecordedStep(events, item);
    if (!step.execution().succeeded()) {
      throw new AuditException(
          Outcome.Reason.INVALID,
          "%s has not succeeded, so it has no result; see 'mycelium audit why task %s'"
              .formatted(runs.named(asked), asked));
    }
    List<TaskFile> files = new ArrayList<>(step.outputs(lists));
    step.printed()
        .filter(printed -> files.isEmpty() || (printed.sizeBytes() > 0 && !runs.isRun(id)))
        .ifPresent(files::add);
    if (files.isEmpty()) {
      throw new AuditException(
          Outcome.Reason.INVALID,
          "task %s is erasable and has no output file, so the log has no digest of its result; let it write a file"
              .formatted(asked));
    }
    List<Provenance.File> subjects = need(files);
    var _ = history.resolveIdsAt(events.lastEntry().getValue());
    earlier.addRoot(id);
    var _ = lineage.ofTask(id, item);
    return subjects;
  }

  private NavigableMap<Long, Envelope> events(TracedTask task) {
    NavigableMap<Long, Envelope> events = new TreeMap<>();
    history.chain(Kind.TASK.prefix() + task.id, END, events::put);
    return events.headMap(task.ended, true);
  }

  private List<Provenance.File> need(List<TaskFile> files) {
    files.forEach(file -> needed.putIfAbsent(file.digest().hex(), file.name()));
    return files.stream().map(RecordedStep::named).toList();
  }

  /** A run holds the results of other components, so a limited token reads only its own. */
  private boolean mayRead(TracedTask task) {
    Principal asker = query.asker();
    return asker.components().isEmpty()
        || (!task.isAbsent()
            && asker.mayUse(task.component())
            && (task.cause.principal().equals(asker.name()) || !runsSteps(task)));
  }

  private boolean runsSteps(TracedTask task) {
    return runs.isRun(task.id)
        || releases.releases(new ComponentId(task.component())).stream()
            .anyMatch(release -> release.traits().runsSteps());
  }

  @Override
  public boolean visit(TracedTask task, int item, String owner) {
    if (!mayRead(task)) {
      throw new AuditException(
          Outcome.Reason.FORBIDDEN,
          "token '%s' is limited to the components %s, and this history has other work; use a token that may read all of it"
              .formatted(query.asker().name(), String.join(", ", query.asker().components())));
    }
    String id = task.nameOf(item);
    RecordedStep step = new RecordedStep(events(task), item);
    Provenance.Execution execution = step.execution();
    boolean erased = execution.erasable() && erasures.getOrDefault(task.id, 0L) > task.submitted;
    List<TaskFile> inputs = erased ? List.of() : step.inputs(lists);
    inputs.forEach(file -> inputNames.putIfAbsent(file.digest().hex(), file.name()));
    if (erased) {
      gap(id + " was erased");
    } else if (Stream.concat(inputs.stream(), step.outputs(lists).stream())
        .anyMatch(StoredLists::isList)) {
      gap("a list of the files of %s has expired, or can't be read now".formatted(id));
    }
    if (!execution.succeeded()) {
      gap(id + " has not succeeded");
    }
    String starter = execution.startedBy();
    boolean unrecorded =
        !starter.isEmpty() && !runs.isRun(starter) && runs.jobOf(task.cause).isEmpty();
    if (unrecorded) {
      gap("the log lacks the record of run " + starter);
    }
    addBundles(step);
    boolean ofOwnRun = runs.runOf(task.cause).map(lineage::task).map(this::mayRead).orElse(true);
    add(
        new Provenance.Step(
            id,
            ofOwnRun ? owner : "",
            execution,
            query.arguments() ? step.arguments() : null,
            need(inputs),
            step.made(lists),
            step.events()));
    return !erased && !unrecorded;
  }

  private void addBundles(RecordedStep step) {
    List<Provenance.Bundle> used = step.bundles(releases);
    bundles.addAll(used);
    for (String release : step.execution().releases()) {
      if (used.stream().noneMatch(bundle -> bundle.release().equals(release))) {
        gap("the log lacks the release " + release);
      }
    }
  }

  /** Counts less than the proof will take, which bounds the heap before it is written. */
  private void add(Provenance.Step step) {
    steps.add(step);
    bytes += Json.write(step.keeping(_ -> false)).length();
    if (bytes > Attestation.MAX_BYTES) {
      throw Attestation.tooLarge();
    }
  }

  @Override
  public boolean give(String who, TaskFile file) {
    String digest = file.digest().hex();
    String name = inputNames.getOrDefault(digest, needed.get(digest));
    if (name != null) {
      given.putIfAbsent(digest, new Provenance.Given(name, digest, who));
    }
    return name != null && query.beyondUploads();
  }

  /** Anybody may have made a trivial file, so only the giver's own work counts. */
  @Override
  public boolean mayBeMaker(TracedTask task, String submitter, TaskFile file) {
    Provenance.Given upload = given.get(file.digest().hex());
    boolean isMaker = upload != null && upload.by().equals(submitter) && mayRead(task);
    if (isMaker) {
      earlier.addSupplier(task.id);
    }
    return isMaker;
  }

  @Override
  public void useOutputsOf(String run) {
    earlier.addSupplier(run);
  }

  @Override
  public void gapOf(TaskFile input, String task, String origin) {
    unclear.add(new UnclearInput(RecordedStep.named(input), task, origin));
  }

  @Override
  public void gap(String reason) {
    gaps.add(reason);
  }

  @Override
  public boolean allowsGuesses() {
    return false;
  }
}
