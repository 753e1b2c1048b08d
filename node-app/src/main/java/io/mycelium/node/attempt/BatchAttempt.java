package io.mycelium.node.attempt;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.Batch;
import io.mycelium.actors.job.JobName;
import io.mycelium.api.FileNames;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.HiddenInput;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.exec.StdoutFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the items of a batch in a slot, one after the other. Each sees only its own files. While a
 * program's sandbox can be used again, the slot asks for the {@link #next} item; otherwise that
 * gets new folders.
 *
 * <p>The batch succeeds with the outcomes that it has. If it ends early, the job runs the other
 * items in tasks of their own.
 */
final class BatchAttempt implements RunningTask {
  /** Begins the name of the folder in which items run. */
  static final String FOLDER = "item-";

  private static final Duration CHECK_EVERY = Duration.ofMillis(500);

  private final AttemptSpec spec;
  private final List<TaskFile> allFiles;
  private final AttemptStore store;
  private final boolean link;
  private final Path root;
  private final JobName job;
  private final Batch batch;
  private final Batch.ItemFiles inputs;
  private final BatchResults results;
  private final BlockingQueue<AttemptResult> ends = new ArrayBlockingQueue<>(1);
  private final CompletableFuture<AttemptResult> result = new CompletableFuture<>();

  /** The current item; a stand-in before the first. */
  private volatile RunningTask running = RunningTask.ended(AttemptResult.CANCELLED);

  private @Nullable HiddenInput hiddenInput;
  private volatile AttemptFolders folders = AttemptFolders.NONE;
  private volatile String message = "";
  private volatile boolean isCancelled;

  /** Why the node can't go on; empty while it can. */
  private volatile String obstacle = "";

  /** The position of the current item in the batch. */
  private volatile int index;

  /** Guarded by this: the end of the current item's time, and whether it was stopped there. */
  private Deadline limit = Deadline.after(Duration.ZERO);

  private boolean isOverdue;

  /** Whether the item that the slot ran last is among the results. */
  private volatile boolean isRecorded;

  /** Whether the results have an item whose shared inputs have not passed their last check. */
  private volatile boolean isUnconfirmed;

  private volatile Deadline nextReport = Deadline.after(CHECK_EVERY);

  /** The spec has its folders; {@code link} is as in {@link AttemptStore#stage}. */
  BatchAttempt(AttemptSpec spec, AttemptStore store, AttemptLogs.Log log, boolean link) {
    this.spec = spec;
    this.allFiles = ListedFiles.files(spec.options().files());
    this.store = store;
    this.link = link;
    this.root = spec.folders().location().orElseThrow();
    this.job =
        new JobName(
            TaskOrigin.claimedBy(spec.task().value(), TaskOrigin.Batch.class).orElseThrow().job());
    this.batch = Batch.of(spec.input());
    this.inputs = new Batch.ItemFiles(allFiles);
    this.results = new BatchResults(log);
  }

  /** Blocks until the batch has its result. */
  void run(SlotTasks slot) {
    try {
      store.prefetch(allFiles);
      while (index < batch.items().size() && mayGoOn()) {
        runInNewFolders(slot);
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      obstacle = String.valueOf(e.getMessage());
    }
    result.complete(end().having(hiddenInput));
  }

  private AttemptResult end() {
    if (isCancelled) {
      return AttemptResult.CANCELLED;
    }
    if (isUnconfirmed) {
      return AttemptResult.failed(FailureCode.marked(StoredAttempt.INPUTS_UNAVAILABLE, obstacle));
    }
    if (index < batch.items().size()) {
      spec.listener()
          .log(
              "(the items from %d on run in tasks of their own: %s)"
                  .formatted(
                      number(),
                      obstacle.isEmpty()
                          ? "their outputs or logs would not fit; give a smaller --batch"
                          : obstacle));
    }
    return AttemptResult.succeeded(results.json());
  }

  /** The output files of all items. */
  SortedMap<String, Path> outputs() {
    return results.outputs();
  }

  private boolean mayGoOn() {
    return !isCancelled && obstacle.isEmpty() && results.hasRoom();
  }

  private int number() {
    return batch.items().get(Math.min(index, batch.items().size() - 1)).number();
  }

  private AttemptSpec.Item current() {
    return new AttemptSpec.Item(job.task(number() - 1), batch.inputOf(batch.items().get(index)));
  }

  private void runInNewFolders(SlotTasks slot) throws IOException, InterruptedException {
    Path folder = root.resolve(FOLDER + number());
    folders = new AttemptFolders(folder);
    stage(inputs.all(number()));
    AttemptSpec item = spec.forItem(current(), this::next).in(folders).reportingTo(this::onUpdate);
    startClock();
    running = slot.run(item);
    var _ = running.result().thenAccept(ends::add);
    if (isCancelled) {
      running.cancel();
    }
    TaskOutcome how = awaitEnd();
    if (how instanceof TaskOutcome.Cancelled) {
      isCancelled = true;
      results.logStdout(number(), new StdoutFile(folder), false);
    } else {
      confirm(inputs.shared());
      isUnconfirmed = false;
      if (obstacle.isEmpty() && !isRecorded) {
        confirm(inputs.own(number()));
        record(how);
      }
    }
    FileTree.delete(folder);
  }

  private void stage(List<TaskFile> wanted) {
    store.stage(wanted, folders, link, (_, text) -> step(text));
  }

  private void confirm(List<TaskFile> staged) {
    if (link) {
      store.confirm(staged, folders, (_, text) -> step(text));
    }
  }

  private void step(String text) {
    if (isCancelled) {
      throw new CancellationException("cancelled");
    }
    message = text;
    report();
  }

  private synchronized void startClock() {
    limit = Deadline.after(Duration.ofMillis(batch.timeLimitMs()));
    isOverdue = false;
    isRecorded = false;
  }

  private TaskOutcome awaitEnd() throws InterruptedException {
    while (true) {
      AttemptResult end = ends.poll(CHECK_EVERY.toMillis(), TimeUnit.MILLISECONDS);
      synchronized (this) {
        if (end != null) {
          note(end);
          TaskOutcome how = end.outcome();
          return isOverdue && how instanceof TaskOutcome.Cancelled
              ? new TaskOutcome.Failed(
                  FailureCode.marked(
                      FailureCode.TIME_LIMIT.text(),
                      "ran longer than its time limit of %s: raise the task option time-limit"
                          .formatted(Duration.ofMillis(batch.timeLimitMs()))))
              : how;
        }
        if (running.awaitedBytes() > 0) {
          // Until the next check, the program may start unnoticed.
          limit = Deadline.after(CHECK_EVERY.plusMillis(batch.timeLimitMs()));
        } else if (limit.isOver() && !isOverdue) {
          isOverdue = true;
          running.cancel();
        }
      }
      report();
    }
  }

  /** Notes what the end of an item means for the batch. */
  private void note(AttemptResult end) {
    hiddenInput = end.hiddenInput() == null ? hiddenInput : end.hiddenInput();
    boolean hasFailed = end.outcome() instanceof TaskOutcome.Failed;
    if (end.outOfRoom() || (hasFailed && store.isFull())) {
      obstacle = "the node's disk is full";
    } else if (hasFailed
        && (end.code() == FailureCode.NOT_STARTED || end.code() == FailureCode.UNLOADED)) {
      obstacle = "the component is being unloaded";
    }
  }

  private void onUpdate(AttemptUpdate update) {
    switch (update) {
      case AttemptUpdate.Progress(_, String text) -> message = text;
      case AttemptUpdate.Line(String text) -> results.log(number(), text);
      case AttemptUpdate.UsedState _ -> spec.listener().tell(update);
      // These describe one item, and not the batch.
      case AttemptUpdate.Status _, AttemptUpdate.Checked _, AttemptUpdate.Declared _ -> {}
    }
  }

  private void report() {
    if (nextReport.isOver()) {
      nextReport = Deadline.after(CHECK_EVERY);
      spec.listener()
          .progress(
              (double) index / batch.items().size(),
              "item " + number() + (message.isEmpty() ? "" : ": " + message));
    }
  }

  /** Records the current item after all its processes and its sandbox have ended. */
  private void record(TaskOutcome how) throws IOException {
    try {
      Map<String, Path> files = new HashMap<>();
      if (how instanceof TaskOutcome.Failed(String reason)) {
        StdoutFile stdout = new StdoutFile(folders.root());
        results.keep(number(), stdout, reason);
        if (StoredAttempt.isKept(stdout, reason)) {
          files.put(Batch.STDOUT, stdout.path());
        }
      }
      files.putAll(AttemptStore.outputsIn(folders));
      record(how, files);
    } catch (IllegalArgumentException | FileStoreException e) {
      record(StoredAttempt.failedBy(how, e), Map.of());
    }
  }

  private void record(TaskOutcome how, Map<String, Path> outputs) throws IOException {
    Map<String, Path> kept = new HashMap<>();
    for (Map.Entry<String, Path> output : outputs.entrySet()) {
      // A hard link follows no symbolic link, and its new place is out of the sandbox's reach.
      Path file = Files.createLink(root.resolve(number() + "." + kept.size()), output.getValue());
      if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) || !Files.isReadable(file)) {
        throw new IOException("the output '%s' can't be read".formatted(output.getKey()));
      }
      kept.put(output.getKey(), file);
    }
    results.add(number(), how, kept);
    synchronized (this) {
      index++;
      isRecorded = true;
    }
  }

  /** See {@link AttemptSpec.Items#next}. */
  private synchronized Optional<AttemptSpec.Item> next(TaskOutcome how) {
    List<TaskFile> own = inputs.own(number());
    if (isOverdue
        || !(how instanceof TaskOutcome.Succeeded)
        || own.stream().anyMatch(file -> file.name().contains("/"))) {
      return Optional.empty();
    }
    try {
      Map<String, Path> outputs = plainOutputs().orElse(null);
      if (outputs == null) {
        return Optional.empty();
      }
      confirm(own);
      isUnconfirmed = true;
      record(how, outputs);
      if (index == batch.items().size() || !mayGoOn()) {
        return Optional.empty();
      }
      for (Path output : outputs.values()) {
        Files.delete(output);
      }
      for (TaskFile input : own) {
        Files.deleteIfExists(folders.inputs().resolve(input.name()));
      }
      Files.delete(new StdoutFile(folders.root()).path());
      stage(inputs.own(number()));
      startClock();
      return Optional.of(current());
    } catch (IOException | RuntimeException e) {
      obstacle = String.valueOf(e.getMessage());
      return Optional.empty();
    }
  }

  /** The outputs by name; empty unless all are valid regular files directly in their folder. */
  private Optional<Map<String, Path>> plainOutputs() throws IOException {
    Map<String, Path> found = new HashMap<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folders.outputs())) {
      for (Path file : files) {
        if (found.size() == FileNames.MAX_FILES
            || !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
          return Optional.empty();
        }
        found.put(file.getFileName().toString(), file);
      }
      FileNames.check(found.keySet());
      return Optional.of(found);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  @Override
  public void cancel() {
    isCancelled = true;
    running.cancel();
  }

  @Override
  public long awaitedBytes() {
    return index == 0 ? running.awaitedBytes() : 0;
  }

  @Override
  public boolean giveBack() {
    return index == 0 && running.giveBack();
  }

  @Override
  public CompletableFuture<AttemptResult> result() {
    return result;
  }
}
