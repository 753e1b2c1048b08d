package io.mycelium.audit.replay;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.Batch;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskState;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the tasks whose events name a file, and says where the file came from. */
final class FileTrail {
  private final String digits;
  private final Runs runs;
  private final StoredLists lists;
  private final Predicate<Mention> counts;
  private final Tasks makers = new Tasks();
  private final Tasks passers = new Tasks();
  private final Tasks users = new Tasks();

  /** The files with the digits in each list, which many tasks may name. */
  private final Map<TaskFile, List<TaskFile>> listed = new HashMap<>();

  private Consumer<Mention> onMade = _ -> {};
  private String digest = "";

  /** The role of a file in a task. */
  enum Role {
    INPUT,
    OUTPUT,
    LOG,
    RESULT,
    /** An output of a run, which it has from a step or from its inputs. */
    PASSED_ON
  }

  /** An event that has the file. */
  record Mention(String task, Envelope envelope, TaskEvent event, Role role, TaskFile file) {}

  /** The first mentions in one role, one for each event, and the number of all. */
  private static final class Tasks {
    private final List<Mention> first = new ArrayList<>();
    private long count;

    void add(Mention mention) {
      if (count++ <= Sentences.MAX_NAMED) {
        first.add(mention);
      }
    }

    String names(int skipped, Runs runs) {
      return Sentences.some(
          first.stream().skip(skipped).map(each -> runs.named(each.task())).toList(),
          count - skipped);
    }
  }

  private FileTrail(String digits, Runs runs, StoredLists lists, Predicate<Mention> counts) {
    this.counts = counts;
    this.runs = runs;
    this.lists = lists;
    this.digits = digits;
  }

  /** Reads the events of all tasks up to a time; refuses digits that name no file, or several. */
  static FileTrail find(
      History history, String digits, Instant time, Runs runs, StoredLists lists) {
    FileTrail trail = new FileTrail(digits, runs, lists, _ -> true);
    trail.read(history, time);
    if (trail.digest.isEmpty()) {
      throw new AuditException(
          Outcome.Reason.NOT_FOUND,
          "up to %s, no task in this log had an input, output, result or log with the digest %s; a file that was edited has another digest%s. For %sthe encrypted result of an erasable task, use 'mycelium audit why task ID --all' with its task or run"
              .formatted(
                  time,
                  digits,
                  lists.failure().map(failure -> ". " + failure).orElse(""),
                  lists.failure().isPresent() ? "such a file, or " : ""));
    }
    return trail;
  }

  /**
   * The trail of those mentions of a whole digest that count; empty if there is none.
   *
   * @param onMade takes each mention by a maker, also several in one event
   */
  static Optional<FileTrail> search(
      History history,
      String digest,
      Runs runs,
      StoredLists lists,
      Predicate<Mention> counts,
      Consumer<Mention> onMade) {
    FileTrail trail = new FileTrail(digest, runs, lists, counts);
    trail.onMade = onMade;
    trail.read(history, Instant.MAX);
    return Optional.of(trail).filter(it -> it.makers.count + it.passers.count + it.users.count > 0);
  }

  private void read(History history, Instant time) {
    history.feed(
        Kind.TASK.prefix(),
        envelope -> {
          if (history.isBy(envelope.time().wall(), time)) {
            read(envelope);
          }
        });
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
    mentions(envelope, event, Role.INPUT, inputs(event)).limit(1).forEach(users::add);
    List<Mention> found =
        Stream.of(
                mentions(envelope, event, Role.OUTPUT, outputs(event)),
                mentions(envelope, event, Role.LOG, logs(event)),
                mentions(envelope, event, Role.RESULT, TracedTask.results(taskOf(envelope), event)))
            .flatMap(each -> each)
            .toList();
    if (!found.isEmpty() && found.getFirst().role() == Role.PASSED_ON) {
      passers.add(found.getFirst());
    } else if (!found.isEmpty()) {
      makers.add(found.getFirst());
      found.forEach(onMade);
    }
  }

  private static String taskOf(Envelope envelope) {
    return envelope.persistenceId().substring(Kind.TASK.prefix().length());
  }

  private boolean matches(TaskFile file) {
    return file.digest().hex().startsWith(digits);
  }

  private Stream<TaskFile> matching(TaskFile file) {
    if (matches(file)) {
      return Stream.of(file);
    }
    return StoredLists.isList(file)
        ? listed
            .computeIfAbsent(file, _ -> lists.expand(List.of(file)).filter(this::matches).toList())
            .stream()
        : Stream.empty();
  }

  private Stream<Mention> mentions(
      Envelope envelope, TaskEvent event, Role role, List<TaskFile> files) {
    List<TaskFile> found = files.stream().flatMap(this::matching).toList();
    if (found.isEmpty()) {
      return Stream.empty();
    }
    digest = digest.isEmpty() ? found.getFirst().digest().hex() : digest;
    if (found.stream().anyMatch(file -> !file.digest().hex().equals(digest))) {
      throw new AuditException(
          Outcome.Reason.INVALID, "'%s' matches several files; give more digits".formatted(digits));
    }
    String task = taskOf(envelope);
    Role its = role == Role.OUTPUT && runs.isRun(task) ? Role.PASSED_ON : role;
    List<Mention> all =
        found.stream().map(file -> new Mention(task, envelope, event, its, file)).toList();
    return counts.test(all.getFirst()) ? all.stream() : Stream.empty();
  }

  /** The first task that made the file, or else passed it on, or else had it as an input. */
  Mention origin() {
    return (makers.count > 0 ? makers : passers.count > 0 ? passers : users).first.getFirst();
  }

  /** The file's whole digest. */
  String digest() {
    return digest;
  }

  /** Why the origin may not be the one that is meant; {@code all} if the lineage follows it. */
  Optional<String> doubt(boolean all) {
    if (makers.count > 1 && all) {
      return Optional.of(
          "Several tasks made this content, and the lineage is that of the first; 'mycelium audit why task ID --all' shows that of another.");
    }
    return lists
        .failure()
        .filter(_ -> makers.count == 0 && !all)
        .map(failure -> failure + "; --all goes on by the records of runs and jobs.");
  }

  /**
   * Describes the file's origin, and the other tasks that made or used it.
   *
   * @param starter the sentence on who has started the task of the origin, if any
   */
  String summary(History history, PastReleases releases, Instant time, String starter) {
    Mention origin = origin();
    StringBuilder text =
        new StringBuilder("File %s (%d bytes) ".formatted(digest(), origin.file().sizeBytes()));
    if (makers.count == 0) {
      text.append(
          isGiven(origin) && lists.failure().isEmpty()
              ? "was made by no task in this log."
              : "has no maker that this log shows.");
      users.first.stream().limit(1).forEach(use -> text.append(' ').append(given(use)));
      text.append(starter);
    } else {
      text.append(made(origin, history, releases, time)).append(starter);
      users.first.stream()
          .limit(1)
          .filter(use -> use.envelope().time().compareTo(origin.envelope().time()) < 0)
          .forEach(use -> text.append(" It existed before that: ").append(given(use)));
    }
    if (makers.count > 1) {
      text.append(" The same content was also made by %s.".formatted(makers.names(1, runs)));
    }
    if (passers.count > 0) {
      text.append(" It was an output of %s.".formatted(passers.names(0, runs)));
    }
    if (users.count > 0) {
      text.append(" It was an input of %s.".formatted(users.names(0, runs)));
    }
    return text.toString();
  }

  private boolean isGiven(Mention use) {
    return use.event() instanceof TaskEvent.Submitted first && runs.runOf(first.cause()).isEmpty();
  }

  private String given(Mention use) {
    return isGiven(use)
        ? "%s gave it to %s as '%s'."
            .formatted(
                Sentences.who(use.envelope().cause()), runs.named(use.task()), use.file().name())
        : "Task %s received it as '%s'.".formatted(use.task(), use.file().name());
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
    String name =
        origin.file().name().substring(number == 0 ? 0 : Batch.filePrefix(number).length());
    return "is the %s%s of %sattempt %d of task %s%s%s."
        .formatted(
            origin.role().name().toLowerCase(Locale.ROOT),
            origin.role() == Role.RESULT ? "" : " '%s'".formatted(name),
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
            .map(bundle -> "key " + bundle.traits().publisher().hex())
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
