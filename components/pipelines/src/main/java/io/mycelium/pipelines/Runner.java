package io.mycelium.pipelines;

import io.mycelium.api.FileLists.Entry;
import io.mycelium.api.FileNames;
import io.mycelium.api.Steps;
import io.mycelium.api.TaskFailedException;
import io.mycelium.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a run, on one thread. A failure lets the open tasks end, and stops new ones: all,
 * or with {@code keep-going} those that depend on it.
 */
final class Runner {
  private static final Duration RECORD_EVERY = Duration.ofSeconds(1);
  private static final int MAX_STARTED_AT_ONCE = 100;

  /** After a call that has found earlier work, the next asks for this many times as much. */
  private static final int LOOK_AHEAD_FACTOR = 4;

  /** With one more item's, the arguments of a call stay below the limit of its size. */
  private static final int MAX_ARGUMENT_CHARACTERS = 50_000;

  private final Request request;
  private final Warnings warnings;
  private final Fleet fleet;
  private final boolean dryRun;
  private final Function<StepRun, String> changes;
  private final Map<String, StepRun> steps = new LinkedHashMap<>();
  private final Set<String> ownOpen = new HashSet<>();
  private final Set<String> counted = new HashSet<>();
  private final Set<String> checked = new HashSet<>();

  /** These replace a difference from the run before, if the step has found earlier work anyway. */
  private final Map<StepRun, String> itemReasons = new HashMap<>();

  private Upstream upstream = new Upstream(List.of(), steps);
  private @Nullable TaskFailedException failure;
  private Deadline nextRecord = Deadline.now();

  /** Resolves all steps; {@code changes} says what differs from the run before, if it knows. */
  Runner(Request request, Fleet fleet, boolean dryRun, Function<StepRun, String> changes) {
    this.request = request;
    this.warnings = new Warnings(fleet.task(), request.strictness());
    this.fleet = fleet;
    this.dryRun = dryRun;
    this.changes = changes;
    for (Pipeline.Step step : request.steps()) {
      boolean wantsStdout = readersOf(step.name()).stream().anyMatch(Source::namesStdout);
      StepRun run = new StepRun(step, fleet, wantsStdout);
      steps.put(step.name(), run);
      StepArguments.misspelt(step, run.resolved.variables()).forEach(warnings::addUnsafe);
    }
    request.pipeline().unsafe().forEach(warnings::addUnsafe);
    request.pipeline().warnings().forEach(warnings::add);
    warnings.failIfFatal();
  }

  private List<Source> readersOf(String name) {
    return Stream.concat(
            request.pipeline().steps().stream().flatMap(step -> step.sources().stream()),
            request.pipeline().outputs().stream())
        .filter(source -> source.step().equals(name))
        .toList();
  }

  /** Whether a source has a part in this run, which {@code until} may cut short. */
  private boolean uses(Source source) {
    return request.until().isEmpty()
        || steps.values().stream().anyMatch(step -> step.step.sources().contains(source));
  }

  List<String> warnings() {
    return warnings.texts();
  }

  Upstream upstream() {
    return upstream;
  }

  Collection<StepRun> steps() {
    return steps.values();
  }

  /** Runs until no step can go on, and throws the first failure. */
  void run() {
    try {
      runSteps();
    } catch (TaskFailedException e) {
      throw warnings.addedTo(e);
    }
  }

  private void runSteps() {
    List<Entry> inputs = fleet.expand(fleet.ask(Steps::inputs));
    upstream = new Upstream(List.of(new Source.Batch("", inputs)), steps);
    checkInputs();
    announceReruns();
    record(false);
    try {
      boolean busy = true;
      while (busy) {
        busy = round();
        if (nextRecord.isOver()) {
          record(false);
        }
      }
    } finally {
      if (fleet.task().cancelled()) {
        cancel();
      }
    }
    record(true);
    if (failure != null) {
      int others = steps.values().stream().mapToInt(step -> step.failed).sum() - 1;
      throw others == 0
          ? failure
          : new TaskFailedException(
              failure.code(), "%s (%d more failed)".formatted(failure.getMessage(), others));
    }
    warnings.failIfFatal();
    if (dryRun) {
      // The outputs that are known may already clash.
      var _ =
          Source.gather(
              request.outputs().stream().filter(source -> upstream.isWhole(source.step())).toList(),
              upstream::outputsOf);
      checkClashes();
    }
  }

  /** Refuses certain clashes among the outputs of steps that have not run, and warns of others. */
  void checkClashes() {
    for (StepRun run : steps.values()) {
      EarlyClashes.check(run.step.files(), run.step.each().isEmpty(), upstream)
          .forEach(warnings::addGuess);
    }
    EarlyClashes.check(request.outputs(), true, upstream).forEach(warnings::addGuess);
  }

  /** The outputs of a run that has succeeded, or lists of them. */
  List<Entry> outputs() {
    try {
      return fleet.pack(Source.gather(request.outputs(), upstream::outputsOf), FileNames.MAX_FILES);
    } catch (TaskFailedException e) {
      throw warnings.addedTo(e);
    }
  }

  /** The next run then repeats these steps, even if this one ends before it has reached them. */
  private void announceReruns() {
    for (StepRun step : steps.values()) {
      if (step.work().rerun() && !dryRun) {
        var _ = fleet.ask((port, run) -> port.start(run, step.work(), List.of(), false));
      }
    }
  }

  /** Finds the faults that the input files show before any task starts. */
  private void checkInputs() {
    Predicate<Source> isInput = source -> source.step().equals(Source.INPUT);
    var _ = Source.gather(request.outputs().stream().filter(isInput).toList(), upstream::outputsOf);
    Set<String> inSheets = new HashSet<>();
    for (StepRun step : steps.values()) {
      var _ =
          Source.gather(step.step.files().stream().filter(isInput).toList(), upstream::outputsOf);
      read(step);
      step.sheetsOf(Source.INPUT).forEach(sheet -> inSheets.addAll(sheet.used()));
    }
    // The sheets of the steps that don't run are not read.
    Predicate<String> isRead = request.until().isEmpty() ? inSheets::contains : _ -> true;
    Omissions.ofInputs(
            readersOf(Source.INPUT), this::uses, upstream.inputs(), request.emptyFolders(), isRead)
        .forEach(warnings::addUnsafe);
    warnings.failIfFatal();
  }

  /** Warns of the gaps in a step's outputs once they are complete, before any step gathers them. */
  private void checkOutputs(StepRun step) {
    String name = step.step.name();
    if (step.hasSucceeded() && checked.add(name)) {
      int fatalBefore = warnings.fatalCount();
      Omissions.ofStep(readersOf(name), this::uses, step.outputs).forEach(warnings::addUnsafe);
      if (!dryRun) {
        StepChanges.warning(step, fleet).ifPresent(warnings::add);
      }
      if (!step.killed.isEmpty()) {
        warnings.addUnsafe(
            new Warnings.Warning(
                "the outputs of step %s may be incomplete, since processes of these tasks were killed"
                    .formatted(name),
                step.killed,
                "let the program wait for the processes that it starts"));
      }
      step.hasGaps = warnings.fatalCount() > fatalBefore;
    }
  }

  private boolean mayStart() {
    return request.keepGoing() || (failure == null && warnings.fatalCount() == 0);
  }

  private void read(StepRun step) {
    step.read(upstream, fleet, steps.values().stream().allMatch(each -> each.open.isEmpty()));
  }

  /** Starts what can start, and takes the ends of tasks; false if nothing is left to do. */
  private boolean round() {
    boolean advanced = false;
    for (StepRun step : steps.values()) {
      try {
        if (mayStart() && !step.isRefused) {
          read(step);
          advanced |= mayStart() && start(step);
        }
        checkOutputs(step);
      } catch (TaskFailedException e) {
        step.isRefused = true;
        fail(step, e);
      } catch (IllegalArgumentException e) {
        step.isRefused = true;
        fail(step, step.step.at().refusal(String.valueOf(e.getMessage())));
      }
    }
    List<String> open =
        steps.values().stream().flatMap(step -> step.open.keySet().stream()).distinct().toList();
    boolean waits = mayStart() && steps.values().stream().anyMatch(StepRun::hasWaiting);
    if (!open.isEmpty()) {
      boolean canStart =
          steps.values().stream().anyMatch(step -> step.room() > 0 && step.hasWaiting());
      await(open, advanced && canStart ? Duration.ZERO : RECORD_EVERY);
    } else if (waits && !advanced) {
      fleet.pause();
    }
    return advanced || waits || !open.isEmpty();
  }

  private void fail(StepRun step, TaskFailedException why) {
    step.failed++;
    failure = failure == null ? why : failure;
  }

  /** Returns whether an item has got further. */
  private boolean start(StepRun step) {
    int room = step.room();
    List<Steps.Item> next =
        next(step, room <= 0 ? 0 : Math.min(room + step.lookAhead, MAX_STARTED_AT_ONCE));
    if (next.isEmpty()) {
      return false;
    }
    // A later attempt must build on the same results, even if another run has replaced them.
    if (!dryRun && steps.values().stream().anyMatch(other -> other.hasUnrecordedReuseFor(step))) {
      record(false);
    }
    List<Steps.Status> statuses =
        fleet.ask(
            (port, run) ->
                dryRun
                    ? port.start(run, step.work(), next, true)
                    : port.startWithin(run, step.work(), next, room));
    step.lookAhead =
        LOOK_AHEAD_FACTOR
            * (int)
                statuses.stream()
                    .filter(is -> dryRun || is.state() == Steps.State.SUCCEEDED)
                    .count();
    step.delay = "";
    int delayed = 0;
    for (Steps.Status status : statuses) {
      Steps.Item item = step.waiting.removeFirst();
      if (status.state() == Steps.State.NEW && !dryRun) {
        step.delay = status.reason();
        step.waiting.addLast(item);
        delayed++;
      } else {
        started(step, item, status);
      }
    }
    return delayed < statuses.size();
  }

  /** The first waiting items, as many as fit into a call. */
  private List<Steps.Item> next(StepRun step, int most) {
    List<Steps.Item> next = new ArrayList<>();
    int files = 0;
    int characters = 0;
    for (Steps.Item item : step.waiting) {
      if (next.size() >= most
          || characters >= MAX_ARGUMENT_CHARACTERS
          || files >= Steps.MAX_PER_CALL - FileNames.MAX_FILES) {
        break;
      }
      next.add(step.whole(item, upstream, fleet));
      files += next.getLast().files().size();
      characters += item.arguments().toString().length();
    }
    return next;
  }

  private void started(StepRun step, Steps.Item item, Steps.Status status) {
    boolean isOpen = status.state() == Steps.State.OPEN;
    boolean isRepeated = ownOpen.contains(status.task()) || counted.contains(status.task());
    if (step.reason.isEmpty()
        && !isRepeated
        && (status.own() || isOpen || status.state() == Steps.State.NEW)) {
      step.reason = why(step, item, status);
      if (step.reason.equals(changes.apply(step))) {
        itemReasons.put(step, newItem(item));
      }
    }
    if (dryRun && status.state() != Steps.State.SUCCEEDED && status.state() != Steps.State.FAILED) {
      step.ran++;
    } else if (isOpen) {
      step.open.computeIfAbsent(status.task(), _ -> new ArrayList<>()).add(item);
      step.mark(item.name(), status.task(), "running");
      if (status.own()) {
        ownOpen.add(status.task());
      }
    } else {
      ended(step, item, status, status.own());
    }
  }

  private String why(StepRun step, Steps.Item item, Steps.Status status) {
    if (status.state() == Steps.State.OPEN && !status.own()) {
      return "another run is doing the same work";
    }
    return !status.reason().isEmpty() && status.state() != Steps.State.FAILED
        ? status.reason()
        : ownReason(step).orElse(newItem(item));
  }

  private static String newItem(Steps.Item item) {
    return (item.arguments().isEmpty()
            ? "its input files are new"
            : "its items are new or have changed")
        + (item.name().isEmpty() ? "" : ", first for " + item.name());
  }

  /** Why a step runs whatever its input files are, if that is known. */
  Optional<String> ownReason(StepRun step) {
    String never = step.resolved.whyNotReused();
    String remedy = step.step.work().reuse().isEmpty() ? "; 'reuse: true' allows it" : "";
    return Optional.of(
            step.step.work().rerun()
                ? "the run was told to repeat it"
                : never.isEmpty() ? changes.apply(step) : "not reused, since " + never + remedy)
        .filter(reason -> !reason.isEmpty());
  }

  private void await(List<String> open, Duration atMost) {
    List<String> asked = open.subList(0, Math.min(open.size(), Steps.MAX_PER_CALL));
    for (Steps.Status status : fleet.ask((port, run) -> port.await(run, asked, atMost))) {
      boolean own = ownOpen.remove(status.task());
      for (StepRun step : steps.values()) {
        for (Steps.Item item :
            Objects.requireNonNullElse(step.open.remove(status.task()), List.<Steps.Item>of())) {
          step.shortWidth = status.parallel();
          if (own && step.lacksStdout(status)) {
            step.mark(item.name(), status.task(), "ran");
            step.waiting.addFirst(item);
          } else if (own) {
            ended(step, item, status, true);
          } else {
            step.waiting.addFirst(item);
          }
        }
      }
    }
  }

  private void ended(StepRun step, Steps.Item item, Steps.Status status, boolean own) {
    if (status.state() == Steps.State.FAILED) {
      step.mark(item.name(), status.task(), "failed");
      String which = item.name().isEmpty() ? "" : " for " + item.name();
      fail(
          step,
          new TaskFailedException(
              "step-failed",
              status.task().isEmpty()
                  ? "step %s was refused%s: %s".formatted(step.step.name(), which, status.reason())
                  : "step %s failed%s, in task %s; mend it and run the pipeline again, which continues from there"
                      .formatted(step.step.name(), which, status.task())));
      return;
    }
    boolean hasRun = own && counted.add(status.task());
    step.ran += hasRun ? 1 : 0;
    step.reused += hasRun ? 0 : 1;
    step.foundEarlierWork |= !own && !counted.contains(status.task());
    step.mark(item.name(), status.task(), hasRun ? "ran" : "reused");
    step.addOutputs(item.name(), status, fleet);
  }

  /** Records small news in one call, so that no attempt finds the versions of only some steps. */
  private void record(boolean isOver) {
    nextRecord = Deadline.after(RECORD_EVERY);
    itemReasons.forEach(
        (step, reason) -> step.reason = step.foundEarlierWork ? reason : step.reason);
    fleet
        .task()
        .progress(steps.values().stream().mapToDouble(Runner::fraction).average().orElse(0), "");
    List<Steps.Progress> call = new ArrayList<>();
    for (StepRun step : dryRun ? List.<StepRun>of() : steps.values()) {
      for (Steps.Progress news : step.news(isOver)) {
        call.add(news);
        if (call.stream().mapToInt(each -> each.changed().size()).sum() >= Steps.MAX_PER_CALL / 2) {
          send(call);
        }
      }
    }
    send(call);
  }

  private static double fraction(StepRun step) {
    return step.hasSucceeded() ? 1 : (double) step.outputs.size() / Math.max(1, step.items);
  }

  private void send(List<Steps.Progress> call) {
    if (!call.isEmpty()) {
      var _ =
          fleet.ask(
              (port, run) -> {
                port.record(run, fleet.task().attempt(), List.copyOf(call));
                return run;
              });
      call.clear();
    }
  }

  private void cancel() {
    // An interrupt would end the call to a node in another process.
    boolean interrupted = Thread.interrupted();
    try {
      ownOpen.stream()
          .gather(Gatherers.windowFixed(Steps.MAX_PER_CALL))
          .forEach(tasks -> fleet.steps().cancel(fleet.task().task(), tasks));
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
