package io.mycelium.node.attempt;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.Batch;
import io.mycelium.actors.job.JobName;
import io.mycelium.api.FileNames;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.HiddenInput;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.exec.StdoutFile;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;

/**
 * Runs the items of a batch in a slot, one after the other. Each sees only its own files. While a
 * program's sandbox can be used again, the slot asks for the {@link #next} item; otherwise that
 * gets new folders.
 *
 * <p>The batch succeeds with the outcomes that it has. If it ends early, the job runs the other
 * items in tasks of their own.
 */
final class BatchAttempt implements SlotTasks.Running, SlotTasks.Listener {
  /** Begins the name of the folder in which items run. */
  static final String FOLDER = "item-";

  private static final Duration CHECK_EVERY = Duration.ofMillis(500);

  private final SlotTasks.Call call;
  private final SlotTasks.Listener task;
  private final AttemptStore store;
  private final boolean link;
  private final Path root;
  private final JobName job;
  private final Batch batch;
  private final Batch.ItemFiles inputs;
  private final BatchResults results;
  private final BlockingQueue<TaskOutcome> ends = new ArrayBlockingQueue<>(1);

  private volatile SlotTasks.Running running = () -> {};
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

  /** The call has its folder; {@code link} is as in {@link AttemptStore#stage}. */
  BatchAttempt(
      SlotTasks.Call call,
      SlotTasks.Listener task,
      AttemptStore store,
      AttemptLogs.Log log,
      boolean link) {
    this.call = call;
    this.task = task;
    this.store = store;
    this.link = link;
    this.root = Objects.requireNonNull(call.folder());
    this.job =
        new JobName(
            TaskOrigin.claimedBy(call.holder().task().value(), TaskOrigin.Batch.class)
                .orElseThrow()
                .job());
    this.batch = Batch.of(call.input());
    this.inputs = new Batch.ItemFiles(call.files());
    this.results = new BatchResults(log);
  }

  /** Blocks until it has reported the outcome of the batch. */
  void run(SlotTasks slot) {
    try {
      store.prefetch(call.files());
      while (index < batch.items().size() && mayGoOn()) {
        runInNewFolders(slot);
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      obstacle = String.valueOf(e.getMessage());
    }
    if (isCancelled) {
      task.cancelled();
      return;
    }
    if (isUnconfirmed) {
      task.failed(FailureCode.marked(StoredAttempt.INPUTS_UNAVAILABLE, obstacle));
      return;
    }
    if (index < batch.items().size()) {
      task.log(
          "(the items from %d on run in tasks of their own: %s)"
              .formatted(
                  number(),
                  obstacle.isEmpty()
                      ? "their outputs or logs would not fit; give a smaller --batch"
                      : obstacle));
    }
    task.succeeded(results.json());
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

  private AttemptSpec.Next current() {
    return new AttemptSpec.Next(job.task(number() - 1), batch.inputOf(batch.items().get(index)));
  }

  private void runInNewFolders(SlotTasks slot) throws IOException, InterruptedException {
    Path folder = root.resolve(FOLDER + number());
    folders = new AttemptFolders(folder);
    stage(inputs.all(number()));
    AttemptSpec.Next item = current();
    startClock();
    running =
        slot.run(
            new SlotTasks.Call(
                new LeaseHolder(item.task(), call.holder().attempt()),
                call.operation(),
                item.input(),
                List.of(),
                folder,
                call.priority(),
                false,
                false,
                call.lane(),
                false,
                call.milliCpus(),
                null,
                call.settings()),
            this);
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

  private void stage(List<TaskFile> files) {
    store.stage(files, folders, link, (_, text) -> step(text));
  }

  private void confirm(List<TaskFile> files) {
    if (link) {
      store.confirm(files, folders, (_, text) -> step(text));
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
      TaskOutcome how = ends.poll(CHECK_EVERY.toMillis(), TimeUnit.MILLISECONDS);
      synchronized (this) {
        if (how != null) {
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

  private void report() {
    if (nextReport.isOver()) {
      nextReport = Deadline.after(CHECK_EVERY);
      task.progress(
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

  @Override
  public boolean isBatched() {
    return true;
  }

  @Override
  public synchronized Optional<AttemptSpec.Next> next(TaskOutcome how) {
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
  public void progress(double fraction, String text) {
    message = text;
  }

  @Override
  public void log(String line) {
    results.log(number(), line);
  }

  @Override
  public void had(HiddenInput hiddenInput) {
    task.had(hiddenInput);
  }

  @Override
  public void outOfRoom() {
    obstacle = "the node's disk is full";
  }

  @Override
  public void failing(FailureCode code) {
    if (code == FailureCode.NOT_STARTED || code == FailureCode.UNLOADED) {
      obstacle = "the component is being unloaded";
    }
  }

  @Override
  public void succeeded(byte[] result) {
    ends.add(new TaskOutcome.Succeeded(result));
  }

  @Override
  public void failed(String reason) {
    if (store.isFull()) {
      outOfRoom();
    }
    ends.add(new TaskOutcome.Failed(reason));
  }

  @Override
  public void cancelled() {
    ends.add(new TaskOutcome.Cancelled());
  }
}
