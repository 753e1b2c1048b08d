package io.mycelium.audit.replay;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.audit.attest.Provenance;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.persistence.JournalReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Compares a {@link Provenance} with an event log, whose files and keys are not at hand. */
public final class ProvenanceCheck {
  private final Map<Long, Envelope> named = new HashMap<>();
  private final Set<Provenance.Bundle> bundles = new HashSet<>();
  private final StoredLists lists = new StoredLists(JournalAudit.Beside.NONE.files());
  private final Map<String, TracedTask> tasks = new HashMap<>();
  private final ReleaseLog releases;
  private final History log;
  private final Runs runs;
  private int listed;

  private ProvenanceCheck(ReleaseLog releases, History log) {
    this.releases = releases;
    this.log = log;
    this.runs = new Runs(log, Instant.MAX);
  }

  /**
   * Returns the number of steps whose files could not be compared, since they are in stored lists
   * or encrypted.
   *
   * @throws AuditException at the first difference
   */
  public static int against(Provenance history, JournalReader log, PublicKeySet root) {
    ProvenanceCheck check =
        new ProvenanceCheck(JournalAudit.releases(log, root), new History(log, null, _ -> {}));
    Set<Long> wanted =
        history.steps().stream()
            .flatMap(step -> step.events().stream())
            .map(Provenance.Event::index)
            .collect(Collectors.toSet());
    check.log.feed(
        Kind.TASK.prefix(),
        0,
        (index, envelope) -> {
          if (wanted.contains(index)) {
            check.named.put(index, envelope);
          }
        });
    boolean whole = history.allGaps().isEmpty();
    history.steps().forEach(step -> check.compare(step, whole));
    if (whole) {
      var _ =
          check.log.resolveIdsAt(check.events(history.steps().getLast()).lastEntry().getValue());
      List<Provenance.Step> steps = history.steps().stream().map(check::withoutUploads).toList();
      require(
          new Provenance(List.of(), steps, List.of(), List.of(), List.of(), Map.of())
              .allGaps()
              .isEmpty(),
          "the origin of the inputs",
          "the proof, which lacks a step");
    }
    require(check.bundles.equals(Set.copyOf(history.bundles())), "the releases", "the proof");
    return check.listed;
  }

  private void compare(Provenance.Step step, boolean whole) {
    RecordedStep logged = new RecordedStep(events(step), step.execution().item());
    require(
        logged.execution().equals(step.execution())
            && (step.execution().item() > 0 || step.id().equals(step.execution().task())),
        "the execution",
        step.id());
    require(
        step.arguments() == null || isEqual(step.arguments(), logged.arguments()),
        "the arguments",
        step.id());
    bundles.addAll(logged.bundles(releases));
    List<TaskFile> inputs = logged.inputs(lists);
    boolean inputsListed = inputs.stream().anyMatch(StoredLists::isList);
    boolean outputsListed = logged.outputs(lists).stream().anyMatch(StoredLists::isList);
    // A proof states no inputs of an erased step, which is a gap.
    boolean omitted = !whole && step.execution().erasable() && step.inputs().isEmpty();
    require(
        inputsListed
            || omitted
            || isEqual(inputs.stream().map(RecordedStep::named).toList(), step.inputs()),
        "the inputs",
        step.id());
    require(
        outputsListed || Set.copyOf(logged.made(lists)).containsAll(step.outputs()),
        "the outputs",
        step.id());
    listed += inputsListed || outputsListed || step.execution().erasable() ? 1 : 0;
  }

  /** The step with those inputs that, by the log, another step must have made. */
  private Provenance.Step withoutUploads(Provenance.Step step) {
    List<Provenance.File> inputs = new ArrayList<>();
    for (Envelope envelope : events(step).values()) {
      TaskEvent event = Kind.TASK.events().decode(envelope.payload());
      Optional<String> supplier =
          event instanceof TaskEvent.PredecessorSucceeded done
              ? Optional.of(done.predecessor().value())
              : Optional.of(step.execution().startedBy()).filter(runs::isRun);
      supplier.ifPresent(
          from ->
              FileTrail.inputs(event).stream()
                  .filter(
                      file -> !StoredLists.isList(file) && !passesOn(from, file, new HashSet<>()))
                  .forEach(file -> inputs.add(RecordedStep.named(file))));
    }
    return new Provenance.Step(
        step.id(), step.name(), step.execution(), null, inputs, step.outputs(), step.events());
  }

  /**
   * Whether a supplier is a run that has, or may have, only passed a file on from its submitter.
   */
  private boolean passesOn(String supplier, TaskFile file, Set<String> seen) {
    if (!runs.isRun(supplier) || !seen.add(supplier)) {
      return false;
    }
    TracedTask run =
        tasks.computeIfAbsent(supplier, id -> new TracedTask(id, log, Instant.MAX, lists));
    return run.given(0).stream()
            .anyMatch(own -> StoredLists.isList(own) || own.digest().equals(file.digest()))
        || run.awaited.keySet().stream().anyMatch(from -> passesOn(from.name(), file, seen));
  }

  private static boolean isEqual(List<Provenance.File> logged, List<Provenance.File> stated) {
    return logged.size() == stated.size()
        && IntStream.range(0, logged.size())
            .allMatch(
                at ->
                    stated.get(at).equals(logged.get(at))
                        || stated.get(at).equals(logged.get(at).unnamed()));
  }

  private static boolean isEqual(Provenance.Arguments one, Provenance.@Nullable Arguments other) {
    return other != null
        && Objects.toString(one.text(), "").equals(Objects.toString(other.text(), ""))
        && Arrays.equals(one.base64(), other.base64());
  }

  /** The named events, which must be the task's chain from its submission on. */
  private NavigableMap<Long, Envelope> events(Provenance.Step step) {
    NavigableMap<Long, Envelope> events = new TreeMap<>();
    Digest previous = Envelope.GENESIS;
    for (Provenance.Event event : step.events()) {
      Envelope found = named.get(event.index());
      if (found == null) {
        throw new AuditException(
            Outcome.Reason.NOT_FOUND,
            "it lacks event %d of %s; use a whole export that is newer than the result"
                .formatted(event.index(), step.id()));
      }
      require(
          found.digest().hex().equals(event.digest()) && found.previous().equals(previous),
          "event " + event.index(),
          step.id());
      previous = found.digest();
      events.put(event.index(), found);
    }
    require(!events.isEmpty(), "the events", step.id());
    return events;
  }

  private static void require(boolean equal, String part, String owner) {
    if (!equal) {
      throw new AuditException(
          Outcome.Reason.CONFLICT, "it differs in %s of %s".formatted(part, owner));
    }
  }
}
