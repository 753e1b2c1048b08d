package io.mycelium.audit.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.Batch;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.audit.attest.Provenance;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.Json;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A task, or one item of a batch, as its events show it to a {@link Provenance}. */
final class RecordedStep {
  private final NavigableMap<Long, Envelope> events;
  private final StoredTask task;
  private final int item;

  /** {@code events} are by index, and begin with the submission. */
  RecordedStep(NavigableMap<Long, Envelope> events, int item) {
    this.events = events;
    this.task = StoredTask.of(List.copyOf(events.values())).orElseThrow();
    this.item = item;
  }

  List<Provenance.Event> events() {
    return events.entrySet().stream()
        .map(each -> new Provenance.Event(each.getKey(), each.getValue().digest().hex()))
        .toList();
  }

  Provenance.Execution execution() {
    TaskEvent.Submitted first = task.first();
    List<Lease> leases = task.leases();
    return new Provenance.Execution(
        first.task().value(),
        item,
        first.cause().principal(),
        TaskOrigin.Step.starter(first.cause()).orElse(""),
        first.body().work().operation(),
        leases.stream().map(is -> is.component() + "@" + is.version()).distinct().toList(),
        leases.isEmpty() ? "" : leases.getFirst().node().value(),
        Instant.ofEpochMilli(leases.isEmpty() ? task.changedMs() : task.startedMs()),
        Instant.ofEpochMilli(task.changedMs()),
        task.hasSucceeded() && (task.isErasable() || printed().isPresent()),
        task.isErasable());
  }

  /** Null for an erasable task. */
  Provenance.@Nullable Arguments arguments() {
    if (task.isErasable()) {
      return null;
    }
    byte[] input = item == 0 ? task.first().body().work().input() : inputOfItem();
    String text = new String(input, UTF_8);
    return Arrays.equals(text.getBytes(UTF_8), input)
        ? new Provenance.Arguments(text, null)
        : new Provenance.Arguments(null, input);
  }

  private byte[] inputOfItem() {
    Batch batch = Batch.of(task.first().body().work().input());
    return batch.items().stream()
        .filter(member -> member.number() == item)
        .findFirst()
        .map(batch::inputOf)
        .orElse(new byte[0]);
  }

  /** The input files; a list that can't be read stays among them. */
  List<TaskFile> inputs(StoredLists lists) {
    List<TaskFile> packed =
        events.values().stream()
            .flatMap(each -> FileTrail.inputs(Kind.TASK.events().decode(each.payload())).stream())
            .toList();
    List<TaskFile> all = lists.expand(packed).toList();
    return item == 0 ? all : new Batch.ItemFiles(all).all(item);
  }

  /** The output files, likewise. */
  List<TaskFile> outputs(StoredLists lists) {
    List<TaskFile> all = lists.expand(task.outputs()).toList();
    return item == 0 ? all : new Batch.ItemFiles(all).all(item);
  }

  /** The result as a file; empty if it is encrypted, or if the step has not succeeded. */
  Optional<TaskFile> printed() {
    if (task.isErasable() || !task.hasSucceeded()) {
      return Optional.empty();
    }
    return item == 0
        ? Optional.of(StoredTask.asFile(task.result()))
        : Batch.outcomes(task.result()).stream()
            .filter(each -> each.number() == item)
            .flatMap(each -> Stream.ofNullable(each.result()))
            .map(StoredTask::asFile)
            .findFirst();
  }

  /** The digests of the output files and of the result. */
  List<String> made(StoredLists lists) {
    return Stream.concat(outputs(lists).stream(), printed().stream())
        .map(file -> file.digest().hex())
        .distinct()
        .toList();
  }

  /** A text that is equal for repetitions of the same work by one submitter. */
  String work(StoredLists lists) {
    Provenance.Execution ran = execution();
    return Json.write(
        Arrays.asList(
            ran.submitter(),
            ran.releases(),
            ran.operation(),
            arguments(),
            inputs(lists).stream().map(RecordedStep::named).toList()));
  }

  static Provenance.File named(TaskFile file) {
    return new Provenance.File(file.name(), file.digest().hex());
  }

  /** The bundles of the leased releases, as far as the log has them. */
  List<Provenance.Bundle> bundles(ReleaseLog log) {
    return task.leases().stream()
        .flatMap(lease -> log.bundle(lease.component(), lease.version()).stream())
        .flatMap(Release::bundles)
        .map(bundle -> described(bundle.verified().manifest()))
        .toList();
  }

  private static Provenance.Bundle described(Manifest bundle) {
    return new Provenance.Bundle(
        bundle.component() + "@" + bundle.version(),
        bundle.platform(),
        bundle.root().hex(),
        bundle.publisher().hex(),
        bundle.image().map(Image::source).orElse(""),
        bundle.image().map(image -> image.digest().hex()).orElse(""),
        ProgramSentences.ofHost(bundle));
  }
}
