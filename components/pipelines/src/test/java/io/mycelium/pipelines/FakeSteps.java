package io.mycelium.pipelines;

import io.mycelium.api.FileLists;
import io.mycelium.api.FileLists.Entry;
import io.mycelium.api.Steps;
import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;

/**
 * A fleet whose tasks end in a random order, and which delays, cuts and loses answers. A task
 * writes the files that its arguments name, each with a digest of its work. The operation {@code
 * fail} fails, and so does an item with the argument value {@link #failing}.
 */
final class FakeSteps implements Steps, TaskContext {
  final Map<String, Status> tasks = new LinkedHashMap<>();
  final Set<String> open = new LinkedHashSet<>();
  final List<Item> submitted = new ArrayList<>();
  final Map<String, String> states = new HashMap<>();
  final List<String> cancelled = new ArrayList<>();

  /** The steps that were started without items. */
  final List<String> announced = new ArrayList<>();

  /** The steps whose reuse of a task the record has. */
  final Set<String> recordedReuse = new TreeSet<>();

  /** The content of {@link #recordedReuse} at the first submission of each step. */
  final Map<String, Set<String>> reuseBefore = new HashMap<>();

  List<Entry> inputs = List.of();
  List<String> declaredOutputs = List.of();
  int mostOpen;
  int shortWidth;
  int starts;
  boolean cutsAnswers = true;
  String failing = "bad";

  /** Whether an item writes a file that its arguments name. */
  BiPredicate<String, String> writes = (_, _) -> true;

  int writtenBytes = 1;

  /** The size of the output {@code stdout} of a task that writes no file. */
  int printedBytes;

  /** The variables that the command of each operation names. */
  List<String> variables = List.of();

  /** The digest of the settings once a task exists. */
  String laterSettings = "";

  final List<String> log = new ArrayList<>();
  final List<String> messages = new ArrayList<>();

  /** The attempt is told to stop after this many further calls. */
  int callsLeft = Integer.MAX_VALUE;

  private final Map<String, byte[]> lists = new HashMap<>();
  private final RandomGenerator random;

  FakeSteps(long seed) {
    random = new SplittableRandom(seed);
  }

  static Entry file(String name, Object content) {
    return new Entry(name, 1, "%064x".formatted(content.hashCode()));
  }

  private void called() {
    callsLeft--;
    if (random.nextInt(10) == 0) {
      throw new UncheckedIOException(new IOException("no answer"));
    }
  }

  @Override
  public List<Entry> inputs(TaskId run) {
    return inputs;
  }

  @Override
  public byte[] read(TaskId run, Entry list) {
    return Objects.requireNonNull(lists.get(list.digest()));
  }

  /** A file whose content can be read. */
  Entry stored(String name, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return new Entry(name, bytes.length, write(task(), bytes).digest());
  }

  @Override
  public byte[] content(TaskId run, Entry file, long offset) {
    called();
    byte[] all = read(run, file);
    return Arrays.copyOfRange(all, (int) offset, (int) Math.min(all.length, offset + 50));
  }

  @Override
  public Entry write(TaskId run, byte[] list) {
    Entry entry = file("", Arrays.hashCode(list));
    lists.put(entry.digest(), list);
    return entry;
  }

  @Override
  public Resolved resolve(TaskId run, Step step) {
    return new Resolved(
        "1.0.0", "", tasks.isEmpty() ? "" : laterSettings, "", 4, variables, declaredOutputs);
  }

  @Override
  public List<Status> start(TaskId run, Step step, List<Item> items, boolean dryRun) {
    if (items.isEmpty()) {
      announced.add(step.name());
      return List.of();
    }
    List<Status> answers = items.stream().map(item -> start(step, item, dryRun)).toList();
    mostOpen = Math.max(mostOpen, open.size());
    called();
    return answers.subList(0, 1 + random.nextInt(answers.size()));
  }

  @Override
  public List<Status> startWithin(TaskId run, Step step, List<Item> items, int room) {
    List<Status> answers = new ArrayList<>();
    int left = room;
    for (int i = 0; i < items.size() && left > 0; i++) {
      answers.add(start(step, items.get(i), false));
      left -= answers.getLast().state() == State.SUCCEEDED ? 0 : 1;
    }
    mostOpen = Math.max(mostOpen, open.size());
    starts++;
    called();
    return cutsAnswers ? answers.subList(0, 1 + random.nextInt(answers.size())) : answers;
  }

  private Status start(Step step, Item item, boolean dryRun) {
    List<Entry> files = FileLists.expand(item.files(), list -> read(task(), list));
    String id =
        step.operation()
            + step.arguments()
            + (item.arguments().isEmpty() ? "" : new TreeMap<>(item.arguments()))
            + new TreeSet<>(files.stream().map(Entry::toString).toList());
    if (!tasks.containsKey(id)) {
      if (dryRun || random.nextInt(10) == 0) {
        return new Status(State.NEW, id, false, "", List.of());
      }
      List<Entry> outputs = outputs(step, item, id);
      tasks.put(
          id,
          new Status(
              step.operation().equals("fail") || item.arguments().containsValue(failing)
                  ? State.FAILED
                  : State.SUCCEEDED,
              id,
              true,
              "",
              outputs));
      open.add(id);
      reuseBefore.putIfAbsent(step.name(), Set.copyOf(recordedReuse));
      submitted.add(new Item(step.name() + ":" + item.name(), files, item.arguments()));
    }
    if (open.contains(id)) {
      return new Status(State.OPEN, id, true, "", List.of());
    }
    Status end = Objects.requireNonNull(tasks.get(id));
    List<Entry> passed = new ArrayList<>(end.outputs());
    if (step.options().containsKey("stdout")) {
      passed.add(file("./stdout", id));
    }
    return new Status(end.state(), id, end.own(), "", passed);
  }

  private List<Entry> outputs(Step step, Item item, String task) {
    List<Entry> written =
        step.arguments().stream()
            .map(name -> file(name.split("=", -1)[0], task + name))
            .filter(file -> writes.test(item.name(), file.name()))
            .map(file -> new Entry(file.name(), writtenBytes, file.digest()))
            .toList();
    return written.isEmpty()
        ? List.of(new Entry("stdout", printedBytes, file("", task).digest()))
        : written;
  }

  @Override
  public List<Status> await(TaskId run, List<String> asked, Duration atMost) {
    List<String> ended = asked.stream().filter(_ -> random.nextBoolean()).toList();
    ended.forEach(open::remove);
    called();
    return ended.stream()
        .map(id -> Objects.requireNonNull(tasks.get(id)))
        .map(
            is ->
                new Status(
                    is.state(),
                    is.task(),
                    is.own(),
                    is.reason(),
                    is.outputs(),
                    is.startedMs(),
                    "",
                    shortWidth))
        .toList();
  }

  @Override
  public void record(TaskId run, long attempt, List<Progress> steps) {
    steps.forEach(step -> states.put(step.step(), step.state()));
    steps.stream()
        .filter(step -> step.changed().stream().anyMatch(item -> item.state().equals("reused")))
        .forEach(step -> recordedReuse.add(step.step()));
  }

  @Override
  public void cancel(TaskId run, List<String> own) {
    cancelled.addAll(own);
  }

  @Override
  public TaskId task() {
    return new TaskId("run");
  }

  @Override
  public long attempt() {
    return 1;
  }

  @Override
  public String operation() {
    return "run";
  }

  @Override
  public byte[] input() {
    return new byte[0];
  }

  @Override
  public void progress(double fraction, String message) {
    messages.add(message);
  }

  @Override
  public void log(String line) {
    log.add(line);
  }

  @Override
  public boolean cancelled() {
    return callsLeft <= 0;
  }

  @Override
  public boolean awaitCancelled(Duration atMost) {
    return cancelled();
  }
}
