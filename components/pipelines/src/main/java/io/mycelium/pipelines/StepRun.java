package io.mycelium.pipelines;

import io.mycelium.api.FileLists.Entry;
import io.mycelium.api.FileNames;
import io.mycelium.api.Steps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The progress of one step in one attempt of a run. */
final class StepRun {
  /** More files that all items share are passed as a list, to keep each task's event small. */
  private static final int MAX_REPEATED = 50;

  /** The node adds this output to a task whose leftover processes it has killed. */
  private static final String KILLED = ".mycelium-killed";

  /** The output that the option {@code stdout} adds; see {@link Steps.Step}. */
  private static final String PRINTED = "./stdout";

  final Pipeline.Step step;
  final Steps.Resolved resolved;

  /** Whether the node adds the standard output of each task to its files. */
  private final boolean getsStdout;

  /** The items that have no task yet, with their own files. */
  final Deque<Steps.Item> waiting = new ArrayDeque<>();

  /** The items of each open task; equal items share one. */
  final Map<String, List<Steps.Item>> open = new LinkedHashMap<>();

  /** The outputs of the items that have succeeded, in that order. */
  final List<Source.Batch> outputs = new ArrayList<>();

  /** The tasks whose outputs may be incomplete. */
  final List<String> killed = new ArrayList<>();

  private final List<Steps.ItemState> unrecorded = new ArrayList<>();
  private @Nullable Map<String, Entry> shared;
  private List<Entry> packed = List.of();

  /** Null for a step with one task. */
  private final @Nullable StepItems each;

  /** The items that wait for the files that all items share. */
  private final List<Steps.Item> held = new ArrayList<>();

  private boolean hasAllItems;
  private String recorded = "";

  int items;
  int ran;
  int reused;
  int failed;

  /** How many items beyond its room the next call asks for, since they may have run already. */
  int lookAhead;

  /** The fewest open tasks, as {@link Steps.Status#parallel} has last said. */
  int shortWidth;

  /** Whether it has reused a task of another run. */
  boolean foundEarlierWork;

  /** Whether none of its tasks has written or printed anything so far. */
  boolean isSilent = true;

  /** Whether a warning about its outputs fails the run, so that no step gathers them. */
  boolean hasGaps;

  /** Whether its sources are wrong, so that it starts nothing more. */
  boolean isRefused;

  /** Why it runs, or why it has failed. */
  String reason = "";

  /** Why the fleet takes no further task now. */
  String delay = "";

  /** Checks a step and chooses its version. */
  StepRun(Pipeline.Step step, Fleet fleet, boolean getsStdout) {
    this.step = step;
    this.getsStdout = getsStdout;
    this.each = step.each().isEmpty() ? null : new StepItems(step);
    Steps.Step asked = withOptions(step.work(), getsStdout);
    try {
      this.resolved = fleet.ask((port, run) -> port.resolve(run, asked));
    } catch (IllegalArgumentException e) {
      throw step.at().refusal(String.valueOf(e.getMessage()));
    }
    SetArgument.requireRead(step, resolved.variables());
  }

  /** The step for the version that was chosen. */
  Steps.Step work() {
    return withOptions(step.work(), getsStdout).withVersions(resolved.version());
  }

  private static Steps.Step withOptions(Steps.Step asked, boolean withStdout) {
    Map<String, String> options = new TreeMap<>(asked.options());
    if (withStdout) {
      options.put(Source.STDOUT, "true");
    }
    return new Steps.Step(
        asked.name(),
        asked.component(),
        asked.versions(),
        asked.operation(),
        asked.arguments(),
        options,
        asked.reuse(),
        asked.itemArguments(),
        asked.rerun());
  }

  /** Whether {@link Steps#start} has yet to add the standard output to a task's end. */
  boolean lacksStdout(Steps.Status end) {
    return getsStdout
        && end.state() == Steps.State.SUCCEEDED
        && !hasFile(end.outputs(), Source.STDOUT);
  }

  /** Takes the outputs of an item that has succeeded. */
  void addOutputs(String item, Steps.Status end, Fleet fleet) {
    List<Entry> files = fleet.expand(without(end.outputs(), PRINTED));
    if (hasFile(files, KILLED)) {
      killed.add(end.task());
    }
    Entry printed =
        hasFile(files, Source.STDOUT)
            ? null
            : end.outputs().stream()
                .filter(file -> file.name().equals(PRINTED))
                .map(file -> file.named(Source.STDOUT))
                .findFirst()
                .orElse(null);
    outputs.add(new Source.Batch(item, without(files, KILLED), printed));
    isSilent &= outputs.getLast().isSilent();
    if (each != null) {
      each.succeeded(item);
    }
  }

  private static boolean hasFile(List<Entry> files, String name) {
    return files.stream().anyMatch(file -> file.name().equals(name));
  }

  private static List<Entry> without(List<Entry> files, String name) {
    return files.stream().filter(file -> !file.name().equals(name)).toList();
  }

  boolean hasSucceeded() {
    return hasAllItems && outputs.size() == items;
  }

  /** How many further tasks may be open. */
  int room() {
    return (step.parallel() == 0 ? Math.max(resolved.parallel(), shortWidth) : step.parallel())
        - open.size();
  }

  /** Whether it has items to start, now or once it has room. */
  boolean hasWaiting() {
    return !isRefused && !waiting.isEmpty();
  }

  /** The sheets that it has read from a step or the inputs. */
  Stream<SheetItems> sheetsOf(String source) {
    return Optional.ofNullable(each).stream()
        .flatMap(items -> items.sources().stream())
        .filter(items -> items.source.step().equals(source))
        .map(items -> items.sheet);
  }

  /** See {@link StepItems#mayGain}. */
  boolean mayGain(String item, Upstream upstream) {
    return !hasSucceeded() && (each == null || isRefused || each.mayGain(item, upstream));
  }

  /** See {@link StepItems#expected}. */
  Optional<Set<String>> expected(Upstream upstream) {
    return each == null ? Optional.empty() : each.expected(upstream);
  }

  /** See {@link SourceItems#expectsOneEach}. */
  boolean expectsOneEach(Upstream upstream) {
    return each == null || each.first().expectsOneEach(upstream);
  }

  /**
   * Makes items of the outputs that have arrived. They wait for the files that all items share.
   *
   * @param isIdle whether the run has no open task
   */
  void read(Upstream upstream, Fleet fleet, boolean isIdle) {
    if (hasAllItems) {
      return;
    }
    if (each != null) {
      held.addAll(each.read(upstream, fleet, isIdle));
    }
    if (!step.files().stream().map(Source::step).allMatch(upstream::isWhole)) {
      return;
    }
    if (shared == null && (each == null || !held.isEmpty())) {
      share(upstream, fleet);
    }
    items += held.size();
    waiting.addAll(held);
    held.clear();
    hasAllItems = each == null || each.isComplete();
    if (hasAllItems && items == 0) {
      reason = "nothing to do, since its sources give no " + (each == null ? "files" : "items");
    }
  }

  /** Gathers the files that all items get. Without {@code each}, they make the only item. */
  private void share(Upstream upstream, Fleet fleet) {
    List<Entry> files = Source.gather(step.files(), upstream::passedOn);
    if (each == null && files.isEmpty() && !step.files().stream().allMatch(Source::optional)) {
      return;
    }
    step.files().forEach(source -> source.requireWritten(upstream.passedOn(source.step())));
    packed = fleet.pack(files, each == null ? FileNames.MAX_FILES : MAX_REPEATED);
    if (each == null) {
      shared = Map.of();
      held.add(new Steps.Item("", List.of()));
    } else {
      shared = files.stream().collect(Collectors.toMap(Entry::name, file -> file));
    }
  }

  /** An item with all files of its task. */
  Steps.Item whole(Steps.Item item, Upstream upstream, Fleet fleet) {
    Map<String, Entry> common = Objects.requireNonNull(shared);
    // Only the step that makes the items can have put an item's own file among the shared ones.
    boolean mayRepeat = step.needsTwice();
    List<Entry> own =
        item.files().stream()
            .filter(file -> !(mayRepeat && file.equals(common.get(file.name()))))
            .toList();
    for (Entry file : own) {
      if (common.containsKey(file.name())) {
        throw step.files().stream()
            .filter(source -> source.gives(file.name(), upstream.passedOn(source.step())))
            .findFirst()
            .orElseThrow()
            .clash(file.name());
      }
    }
    return new Steps.Item(
        item.name(),
        own.size() + packed.size() <= FileNames.MAX_FILES
            ? Stream.concat(packed.stream(), own.stream()).toList()
            : fleet.pack(Stream.concat(common.values().stream(), own.stream()).toList(), 0),
        Map.copyOf(item.arguments()));
  }

  /** Notes an item's state for the record. */
  void mark(String item, String task, String state) {
    unrecorded.add(new Steps.ItemState(item, task, state));
  }

  /** Whether another step may get a reused result that the record lacks. */
  boolean hasUnrecordedReuseFor(StepRun other) {
    return other.step.needs().contains(step.name())
        && unrecorded.stream().anyMatch(item -> item.state().equals("reused"));
  }

  /** The progress since the last call, in parts that fit into a call of the port. */
  List<Steps.Progress> news(boolean isOver) {
    String state =
        hasSucceeded()
            ? "succeeded"
            : failed > 0 && open.isEmpty() && (isOver || !hasWaiting())
                ? "failed"
                : isOver
                    ? "stopped"
                    : items > 0 && (delay.isEmpty() || !open.isEmpty()) ? "running" : "waiting";
    String why = failed > 0 ? "" : delay.isEmpty() || isOver ? reason : delay;
    if (unrecorded.isEmpty() && recorded.equals(state + items + why)) {
      return List.of();
    }
    recorded = state + items + why;
    List<List<Steps.ItemState>> parts =
        unrecorded.isEmpty()
            ? List.of(List.of())
            : unrecorded.stream().gather(Gatherers.windowFixed(Steps.MAX_PER_CALL / 2)).toList();
    unrecorded.clear();
    String release = step.work().component() + "@" + resolved.version();
    return parts.stream()
        .map(
            part ->
                new Steps.Progress(
                    step.name(),
                    step.needs(),
                    release,
                    step.work().operation(),
                    state,
                    items,
                    why,
                    part))
        .toList();
  }
}
