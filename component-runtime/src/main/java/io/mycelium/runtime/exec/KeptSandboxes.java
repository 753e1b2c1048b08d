package io.mycelium.runtime.exec;

import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.FileTree;
import io.mycelium.runtime.AttemptSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The idle sandboxes of one slot. Once an item of a job or step has proved short, its next items
 * run in {@link SharedSandbox}es. Each is still an attempt of its own, under a supervisor.
 */
final class KeptSandboxes {
  private static final Logger LOG = LoggerFactory.getLogger(KeptSandboxes.class);

  /** How long a series and its sandboxes wait for the next item. */
  private static final Duration IDLE = Duration.ofSeconds(2);

  /**
   * A sandbox shows the machine's settings, such as its name servers, as they were at its start.
   */
  private static final Duration MAX_AGE = Duration.ofSeconds(10);

  private final Executor threads;
  private final Map<Key, Series> series = new HashMap<>();

  /** Held while sandboxes end, so that an unload waits for them. */
  private final Object ending = new Object();

  private final List<Long> left = new ArrayList<>();
  private Deadline nextTry = Deadline.after(Duration.ZERO);

  /** The items that may follow each other in a sandbox. */
  record Key(String submitter, String job, String operation, long memoryBytes) {}

  record Kept(SharedSandbox sandbox, SandboxFolders folders, Deadline age) {}

  /** The idle sandboxes of a key whose last short item has ended {@link #IDLE} before the end. */
  private record Series(Deque<Kept> idle, Deadline end) {}

  KeptSandboxes(Executor threads) {
    this.threads = threads;
  }

  /** Starts a shared sandbox, unless that has just failed on this machine. */
  private Optional<SharedSandbox> start(
      ProgramSlot.Parts slot, AttemptSpec first, ProgramFolders folders)
      throws AttemptException, IOException, InterruptedException {
    if (!mayTry()) {
      return Optional.empty();
    }
    Optional<SharedSandbox> started = SharedSandbox.start(slot, first, folders);
    if (started.isEmpty()) {
      tryLater();
    }
    return started;
  }

  private synchronized void tryLater() {
    nextTry = Deadline.after(MAX_AGE);
  }

  private synchronized boolean mayTry() {
    return nextTry.isOver();
  }

  /** The sandbox of one attempt, from before it makes its folders until its end. */
  final class Use implements AutoCloseable {
    private final ProgramSlot.Parts slot;
    private final AttemptSpec attempt;
    private final Optional<Supervision> supervision;

    /** Null if the attempt needs a sandbox of its own. */
    private @Nullable Key key;

    private @Nullable SharedSandbox sandbox;
    private @Nullable Path home;
    private boolean isNew;
    private Deadline age = Deadline.after(MAX_AGE);

    Use(ProgramSlot.Parts slot, AttemptSpec attempt, Optional<Supervision> supervision) {
      this.slot = slot;
      this.attempt = attempt;
      this.supervision = supervision;
    }

    /** Takes an idle sandbox that suits the attempt, if there is one, and gives it its folders. */
    void borrow() throws IOException {
      if (!mayShare()) {
        return;
      }
      AttemptSpec.Claim claim = attempt.options().claim();
      key = new Key(claim.submitter(), claim.job(), attempt.operation(), claim.memoryBytes());
      Kept kept = take(key);
      if (kept != null && (kept.age().isOver() || !kept.sandbox().isIntact(slot))) {
        end(kept.sandbox(), kept.folders().home());
      } else if (kept != null) {
        sandbox = kept.sandbox();
        home = kept.folders().home();
        age = kept.age();
        kept.folders().lendTo(attempt.folders().root());
      }
    }

    private boolean mayShare() throws IOException {
      return attempt.options().sharesSandbox()
          && supervision.isPresent()
          && ClosedOutputs.dependOnState(slot, attempt)
          && SharedSandbox.suits(slot, attempt)
          && !copiesExecutables()
          && SandboxFolders.hasSmallInputs(attempt.folders().inputs());
    }

    /**
     * A process that the node spawns during a copy holds it open briefly, so no exec may follow at
     * once.
     */
    private boolean copiesExecutables() {
      return slot.spec().scratch() && !slot.trees().of(slot.spec()).executables().isEmpty();
    }

    /** The attempt's process, paused. */
    AttemptProcess start(ProgramFolders folders)
        throws AttemptException, IOException, InterruptedException {
      if (sandbox == null && key != null && isShort(key)) {
        sandbox = KeptSandboxes.this.start(slot, attempt, folders).orElse(null);
        if (sandbox != null) {
          isNew = true;
          home = Files.createTempDirectory(attempt.folders().root().getParent(), ".sandbox-");
        }
      }
      return sandbox == null
          ? AttemptProcess.start(slot, attempt, folders, supervision)
          : sandbox.run(slot, attempt, folders, supervision.orElseThrow());
    }

    /** Keeps the sandbox if it is fit for another item. Nothing else may use its folders now. */
    void giveBack(ProgramFolders folders) throws IOException {
      if (key == null || supervision.flatMap(Supervision::folder).isPresent()) {
        return;
      }
      // A program that always writes to its image would pay for sandboxes that it can't keep.
      if (isNew && sandbox != null && sandbox.hasChangedImage(folders)) {
        tryLater();
      }
      Kept kept = null;
      if (sandbox != null
          && sandbox.reset(folders)
          && SandboxFolders.hasMovableOutputs(folders.outputs())) {
        Path idle = Objects.requireNonNull(home);
        kept = new Kept(sandbox, SandboxFolders.takeFrom(slot, folders, idle), age);
        sandbox = null;
      }
      endedShort(key, kept);
    }

    @Override
    public void close() {
      if (sandbox != null) {
        end(sandbox, home);
      }
    }
  }

  private synchronized boolean isShort(Key key) {
    return series.containsKey(key);
  }

  private synchronized @Nullable Kept take(Key key) {
    Series found = series.get(key);
    // The oldest, so that none is left idle while the series goes on.
    return found == null ? null : found.idle().pollFirst();
  }

  /** Notes that an item was short, and takes its sandbox if that was kept. */
  synchronized void endedShort(Key key, @Nullable Kept kept) {
    Series before = series.get(key);
    Deque<Kept> idle = before == null ? new ArrayDeque<>() : before.idle();
    if (kept != null) {
      idle.add(kept);
    }
    series.put(key, new Series(idle, Deadline.after(IDLE)));
    if (before == null) {
      expireLater(key);
    }
  }

  private void expireLater(Key key) {
    CompletableFuture.delayedExecutor(IDLE.toMillis(), TimeUnit.MILLISECONDS, threads)
        .execute(() -> expire(key, false));
  }

  private void expire(Key key, boolean atOnce) {
    synchronized (ending) {
      removeIdle(key, atOnce).forEach(kept -> end(kept.sandbox(), kept.folders().home()));
    }
  }

  private synchronized List<Kept> removeIdle(Key key, boolean atOnce) {
    Series found = series.get(key);
    if (found != null && (atOnce || found.end().isOver())) {
      series.remove(key);
      return List.copyOf(found.idle());
    } else if (found != null) {
      expireLater(key);
    }
    return List.of();
  }

  private void end(SharedSandbox sandbox, @Nullable Path home) {
    List<Long> survivors = sandbox.end();
    synchronized (this) {
      left.addAll(survivors);
    }
    try {
      if (home != null) {
        FileTree.delete(home);
      }
    } catch (IOException e) {
      LOG.warn("{} stays until the next start: {}", home, e.toString());
    }
  }

  /** Ends all sandboxes after the slot's last attempt; returns the processes that outlast that. */
  List<Long> endAll() {
    synchronized (ending) {
      keys().forEach(key -> expire(key, true));
    }
    synchronized (this) {
      return List.copyOf(left);
    }
  }

  private synchronized List<Key> keys() {
    return List.copyOf(series.keySet());
  }
}
