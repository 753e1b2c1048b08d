package io.mycelium.audit.replay;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.Lease;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.Batch;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskState;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Outcome;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the tasks whose events name a file, and says where the file came from. */
final class FileTrail {
  private final String digits;
  private final Tasks makers = new Tasks();
  private final Tasks users = new Tasks();

  /** An event that names the file as an {@code input}, an {@code output} or a {@code log}. */
  private record Mention(
      String task, Envelope envelope, TaskEvent event, String role, TaskFile file) {}

  /** The first mentions in one role, one for each event, and the number of all. */
  private static final class Tasks {
    private final List<Mention> first = new ArrayList<>();
    private long count;

    void add(Mention mention) {
      if (count++ <= Sentences.MAX_NAMED) {
        first.add(mention);
      }
    }

    String names(int skipped) {
      return Sentences.some(
          first.stream().skip(skipped).map(each -> "task " + each.task()).toList(),
          count - skipped);
    }
  }

  private FileTrail(String digits) {
    this.digits = digits;
  }

  /** Reads the events of all tasks up to a time; refuses digits that name no file, or several. */
  static FileTrail find(History history, String digits, Instant time) {
    FileTrail trail = new FileTrail(digits);
    history.feed(
        Kind.TASK.prefix(),
        envelope -> {
          if (history.isBy(envelope.time().wall(), time)) {
            trail.read(envelope);
          }
        });
    if (trail.makers.count + trail.users.count == 0) {
      throw new AuditException(
          Outcome.Reason.NOT_FOUND,
          "up to %s, no task in this log had an input, output or log with the digest %s; a file that was edited has another digest"
              .formatted(time, digits));
    }
    return trail;
  }

  static List<TaskFile> inputs(TaskEvent event) {
    return switch (event) {
      case TaskEvent.Submitted submitted -> submitted.body().work().files();
      case TaskEvent.PredecessorSucceeded done -> done.inputs();
      default -> List.of();
    };
  }

  static List<TaskFile> outputs(TaskEvent event) {
    AttemptFiles files = event instanceof TaskEvent.Outcome end ? end.files() : null;
    return files == null ? List.of() : files.outputs();
  }

  private static List<TaskFile> logs(TaskEvent event) {
    if (event instanceof TaskEvent.LogKept kept) {
      return List.of(kept.log());
    }
    AttemptFiles files = event instanceof TaskEvent.Outcome end ? end.files() : null;
    TaskFile log = files == null ? null : files.log();
    return log == null ? List.of() : List.of(log);
  }

  private void read(Envelope envelope) {
    TaskEvent event = Kind.TASK.events().decode(envelope.payload());
    mention(envelope, event, "input", inputs(event)).ifPresent(users::add);
    mention(envelope, event, "output", outputs(event))
        .or(() -> mention(envelope, event, "log", logs(event)))
        .ifPresent(makers::add);
  }

  private Optional<Mention> mention(
      Envelope envelope, TaskEvent event, String role, List<TaskFile> files) {
    List<TaskFile> found =
        files.stream().filter(file -> file.digest().hex().startsWith(digits)).toList();
    if (found.isEmpty()) {
      return Optional.empty();
    }
    String meant = makers.count + users.count == 0 ? found.getFirst().digest().hex() : digest();
    if (found.stream().anyMatch(file -> !file.digest().hex().equals(meant))) {
      throw new AuditException(
          Outcome.Reason.INVALID, "'%s' matches several files; give more digits".formatted(digits));
    }
    String task = envelope.persistenceId().substring(Kind.TASK.prefix().length());
    return Optional.of(new Mention(task, envelope, event, role, found.getFirst()));
  }

  private Mention origin() {
    return (makers.count > 0 ? makers : users).first.getFirst();
  }

  /** The file's whole digest. */
  String digest() {
    return origin().file().digest().hex();
  }

  /** The first task that made the file, or else the first that had it as an input. */
  String task() {
    return origin().task();
  }

  /** Describes the file's origin, and the other tasks that made or used it. */
  String summary(History history, PastReleases releases, Instant time) {
    Mention origin = origin();
    StringBuilder text =
        new StringBuilder("File %s (%d bytes) ".formatted(digest(), origin.file().sizeBytes()));
    if (makers.count == 0) {
      text.append("was made by no task in this log. ").append(given(origin));
    } else {
      text.append(made(origin, history, releases, time));
      users.first.stream()
          .limit(1)
          .filter(use -> use.envelope().time().compareTo(origin.envelope().time()) < 0)
          .forEach(use -> text.append(" It existed before that: ").append(given(use)));
    }
    if (makers.count > 1) {
      text.append(" The same content was also made by %s.".formatted(makers.names(1)));
    }
    if (users.count > 0) {
      text.append(" It was an input of %s.".formatted(users.names(0)));
    }
    return text.toString();
  }

  private static String given(Mention use) {
    return "%s gave it to task %s as '%s'."
        .formatted(Sentences.who(use.envelope().cause()), use.task(), use.file().name());
  }

  private static String made(Mention origin, History history, PastReleases releases, Instant time) {
    long attempt =
        origin.event() instanceof TaskEvent.LogKept kept
            ? kept.attempt()
            : ((TaskEvent.Outcome) origin.event()).attempt();
    List<Lease> leases = new ArrayList<>();
    List<TaskFile> all = new ArrayList<>();
    TaskState state =
        history.replay(
            Kind.TASK,
            origin.task(),
            time,
            recorded -> {
              all.addAll(inputs(recorded.event()));
              if (recorded.event() instanceof TaskEvent.Running ran && ran.attempt() == attempt) {
                leases.addAll(ran.leases());
              }
            });
    int number =
        state instanceof TaskState.Known task
                && task.order().body().work().options().batch() != null
            ? Batch.numberOf(origin.file())
            : 0;
    List<TaskFile> inputs = number == 0 ? all : new Batch.ItemFiles(all).all(number);
    return "is the %s '%s' of %sattempt %d of task %s%s%s."
        .formatted(
            origin.role(),
            origin.file().name().substring(number == 0 ? 0 : Batch.filePrefix(number).length()),
            number == 0 ? "" : "item %d in ".formatted(number),
            attempt,
            origin.task(),
            leases.isEmpty()
                ? ""
                : ran(leases.getFirst(), releases)
                    + ProgramSentences.surroundings(leases, releases.log()),
            inputs.isEmpty() ? ", without input files" : Sentences.with("input", inputs));
  }

  private static String ran(Lease lease, PastReleases releases) {
    String publishers =
        releases.log().bundle(lease.component(), lease.version()).stream()
            .flatMap(release -> release.bundles())
            .map(bundle -> "key " + bundle.verified().manifest().publisher().hex())
            .distinct()
            .collect(Collectors.joining(" and "));
    return ", which ran %s@%s%s on %s"
        .formatted(
            lease.component(),
            lease.version(),
            publishers.isEmpty() ? "" : " (published with %s)".formatted(publishers),
            Sentences.node(lease.node()));
  }
}
