package io.mycelium.node.attempt;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.actors.instance.AttemptOffer;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Deadline;
import io.mycelium.node.log.LogFolder;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.supervisor.AttemptRecord;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The supervised attempts whose folders wait for their tasks: those that were {@linkplain
 * FoundAttempts found}, and those whose outcome may not be stored yet. Each is offered until it is
 * resumed or refused. Thread-safe.
 */
public final class KeptAttempts {
  private static final Logger LOG = LoggerFactory.getLogger(KeptAttempts.class);

  /** A task confirms an outcome by itself, so only a lost confirmation needs an offer. */
  private static final Duration ENDED_OFFER_EVERY = Duration.ofSeconds(10);

  /** One lost offer must not delay an adoption, and more would only load a slow member. */
  private static final int MAX_OPEN_OFFERS = 2;

  private static final Duration MAX_OUTCOME_AGE = Duration.ofDays(1);

  /** How long new attempts wait for the first answers about their component's found ones. */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);

  /** The tasks of the fleet. */
  @FunctionalInterface
  public interface Tasks {
    /** Completes with whether the task still wants the attempt; fails soon without an answer. */
    CompletionStage<Boolean> offer(AttemptOffer offer);
  }

  /** A found attempt with its log. */
  record Resumed(SupervisedFolder folder, AttemptLogs.Log log) {}

  private enum Stage {
    /** An earlier JVM has left it. */
    FOUND,
    /** A slot of this JVM runs it. */
    RESUMED,
    /** This JVM has reported its outcome. */
    ENDED,
    /** The program is being killed, and its folder deleted. */
    DROPPED
  }

  /** Guarded by the enclosing object. */
  private static final class Kept {
    final SupervisedFolder folder;
    final AttemptLogs.Log log;
    final CompletableFuture<Void> answered = new CompletableFuture<>();
    final CompletableFuture<Void> gone = new CompletableFuture<>();
    final Set<CompletableFuture<Void>> openOffers = ConcurrentHashMap.newKeySet();
    Stage stage = Stage.FOUND;
    Runnable release = () -> {};
    Deadline nextOffer = Deadline.after(Duration.ZERO);
    CompletableFuture<Void> inUse = CompletableFuture.completedFuture(null);

    /** Whether no slot of this JVM has had it. */
    volatile boolean isUnclaimed;

    Kept(SupervisedFolder folder, AttemptLogs.Log log) {
      this.folder = folder;
      this.log = log;
    }
  }

  private final Map<LeaseHolder, Kept> kept = new HashMap<>();
  private final Executor blocking;

  /**
   * Takes over what the node's start has found. Blocks.
   *
   * @param reserve reserves what a found attempt uses, and returns what gives that back
   */
  public KeptAttempts(
      FoundAttempts found,
      LogFolder logs,
      Function<SupervisedFolder, Runnable> reserve,
      Executor blocking) {
    this.blocking = blocking;
    for (SupervisedFolder folder : found.folders()) {
      try {
        Kept attempt = new Kept(folder, logs.resume(holder(folder), folder.hasOutcome()));
        attempt.isUnclaimed = true;
        attempt.release = reserve.apply(folder);
        kept.put(holder(folder), attempt);
        LOG.info("found the program of {}, and offers it to its task", folder.path().getFileName());
      } catch (IOException e) {
        LOG.warn("the log of {} can't be continued: {}", folder.path(), e.toString());
        var _ = folder.kill();
        AttemptStore.delete(folder.path());
      }
    }
  }

  private static LeaseHolder holder(SupervisedFolder folder) {
    return new LeaseHolder(folder.record().task(), folder.record().attempt());
  }

  private synchronized Optional<Kept> waiting(LeaseHolder attempt) {
    return Optional.ofNullable(kept.get(attempt)).filter(each -> each.stage == Stage.FOUND);
  }

  /** The token of a found attempt that is neither resumed nor dropped. */
  Optional<String> token(LeaseHolder attempt) {
    return waiting(attempt).map(each -> each.folder.record().token());
  }

  /** Hands a found attempt to its slot, which must call {@link #ended}. */
  synchronized Optional<Resumed> resume(LeaseHolder attempt) {
    Optional<Kept> found = waiting(attempt);
    found.ifPresent(
        each -> {
          each.stage = Stage.RESUMED;
          each.isUnclaimed = false;
          each.answered.complete(null);
        });
    return found.map(each -> new Resumed(each.folder, each.log));
  }

  /**
   * Keeps the folder of an attempt whose outcome is reported next. Blocks.
   *
   * @param inUse completes when the caller no longer needs the folder
   */
  void ended(SupervisedFolder folder, AttemptLogs.Log log, CompletableFuture<Void> inUse) {
    Kept attempt;
    synchronized (this) {
      attempt = kept.computeIfAbsent(holder(folder), _ -> new Kept(folder, log));
      attempt.stage = Stage.ENDED;
      attempt.inUse = inUse;
      attempt.nextOffer = Deadline.after(ENDED_OFFER_EVERY);
    }
    release(attempt);
    if (!folder.hasOutcome()) {
      drop(attempt);
    }
  }

  /** Kills and deletes an attempt, unless a slot runs it. */
  synchronized void forget(LeaseHolder attempt) {
    Optional.ofNullable(kept.get(attempt)).ifPresent(this::drop);
  }

  /**
   * Drops the earlier attempts of a task. Completes when those are gone, and the component's
   * refused ones too, which may hold a port or a lock in its state folder.
   */
  synchronized CompletableFuture<Void> clearFor(TaskId task, ComponentId component) {
    List<CompletableFuture<Void>> awaited = new ArrayList<>();
    for (Kept each : List.copyOf(kept.values())) {
      AttemptRecord record = each.folder.record();
      if (record.task().equals(task) && each.stage != Stage.RESUMED) {
        drop(each);
        awaited.add(each.gone);
      } else if (record.component().equals(component) && each.isUnclaimed) {
        awaited.add(
            each.stage == Stage.DROPPED
                ? each.gone
                : each.answered.completeOnTimeout(
                    null, ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS));
      }
    }
    return CompletableFuture.allOf(awaited.toArray(CompletableFuture<?>[]::new));
  }

  private synchronized List<Kept> all() {
    return List.copyOf(kept.values());
  }

  /** Drops the attempts that were killed meanwhile, and old outcomes. Blocks. */
  public void expire() {
    for (Kept each : all()) {
      SupervisedFolder folder = each.folder;
      if (!folder.isAdoptable()
          || (!folder.hasProcesses() && folder.report().age().compareTo(MAX_OUTCOME_AGE) > 0)) {
        drop(each);
      }
    }
  }

  /** Sends the offers that are due. Blocks briefly. */
  public void offer(Tasks tasks, long incarnation) {
    for (Kept each : all()) {
      each.openOffers.removeIf(CompletableFuture::isDone);
      if (each.openOffers.size() < MAX_OPEN_OFFERS && takeTurn(each)) {
        AttemptRecord record = each.folder.record();
        CompletionStage<Void> answer =
            tasks
                .offer(
                    new AttemptOffer(
                        record.task(),
                        record.attempt(),
                        record.token(),
                        incarnation,
                        each.folder.report().ran(),
                        false))
                .thenAccept(
                    wanted -> {
                      if (wanted) {
                        each.answered.complete(null);
                      } else {
                        drop(each);
                      }
                    });
        each.openOffers.add(answer.toCompletableFuture());
      }
    }
  }

  private synchronized boolean takeTurn(Kept attempt) {
    if (attempt.stage == Stage.ENDED && attempt.nextOffer.isOver()) {
      attempt.nextOffer = Deadline.after(ENDED_OFFER_EVERY);
      return true;
    }
    return attempt.stage == Stage.FOUND;
  }

  private synchronized void drop(Kept attempt) {
    if (attempt.stage == Stage.FOUND || attempt.stage == Stage.ENDED) {
      attempt.stage = Stage.DROPPED;
      var _ = attempt.inUse.whenCompleteAsync((_, _) -> delete(attempt), blocking);
    }
  }

  private void delete(Kept attempt) {
    SupervisedFolder folder = attempt.folder;
    try {
      List<Long> left = folder.kill();
      if (!left.isEmpty()) {
        LOG.warn("the processes {} of {} do not exit", left, folder.path());
      }
      if (attempt.isUnclaimed) {
        LOG.info("{} is not adopted, and is removed", folder.path().getFileName());
        AttemptStore.logOutput(folder.path(), attempt.log);
        var _ = attempt.log.close();
      }
      AttemptStore.delete(folder.path());
    } finally {
      release(attempt);
      if (removeAsLastOfItsFiles(attempt)) {
        AttemptStore.delete(FoundAttempts.filesOf(folder));
      }
      attempt.gone.complete(null);
      attempt.answered.complete(null);
    }
  }

  private synchronized boolean removeAsLastOfItsFiles(Kept attempt) {
    kept.remove(holder(attempt.folder), attempt);
    Path files = FoundAttempts.filesOf(attempt.folder);
    return kept.values().stream()
        .noneMatch(other -> FoundAttempts.filesOf(other.folder).equals(files));
  }

  private void release(Kept attempt) {
    Runnable once;
    synchronized (this) {
      once = attempt.release;
      attempt.release = () -> {};
    }
    once.run();
  }
}
