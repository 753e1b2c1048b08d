package io.mycelium.node.agent;

import io.mycelium.actors.agent.slot.StartedComponents;
import io.mycelium.actors.instance.AttemptOffer;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.machine.lease.LeaseKeeper;
import io.mycelium.machine.warden.ControlLine;
import io.mycelium.machine.warden.TaskNames;
import io.mycelium.node.attempt.KeptAttempts;
import io.mycelium.node.log.LogFolder;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.supervisor.AttemptRecord;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;

/** A node's steps before its warden kills it for {@code mycelium restart}. */
final class PlannedRestart {
  private static final Duration ANNOUNCE_LIMIT = Duration.ofSeconds(10);
  private static final Duration OFFER_LIMIT = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(200);

  /** A node that has begun to stop must not run on, also if its warden dies. */
  private static final Duration KILL_LIMIT = Duration.ofSeconds(30);

  private final NodeContext context;
  private final LogFolder logs;
  private final KeptAttempts.Tasks tasks;
  private final StartedComponents components;
  private volatile boolean isAnnounced;

  PlannedRestart(
      NodeContext context, LogFolder logs, KeptAttempts.Tasks tasks, StartedComponents components) {
    this.context = context;
    this.logs = logs;
    this.tasks = tasks;
    this.components = components;
  }

  /** Takes a step. Blocks. */
  ControlLine.Prepared take(ControlLine.Step step) {
    Stream<TaskId> named =
        switch (step) {
          case LIST -> unsupervised();
          case ANNOUNCE -> announce();
          case RECORD -> {
            stop();
            yield Stream.empty();
          }
        };
    return new ControlLine.Prepared(
        step, TaskNames.of(named.map(TaskId::value).toList()), versions());
  }

  private List<SupervisedFolder> programs() {
    return SupervisedFolder.allIn(context.folders().attempts()).stream()
        .filter(SupervisedFolder::isAdoptable)
        .toList();
  }

  private Stream<TaskId> unsupervised() {
    Set<TaskId> kept =
        programs().stream().map(folder -> folder.record().task()).collect(Collectors.toSet());
    return logs.openAttempts().stream().map(LeaseHolder::task).filter(task -> !kept.contains(task));
  }

  /** Returns the unconfirmed programs, except those that were paused already. */
  private Stream<TaskId> announce() {
    isAnnounced = false;
    Deadline end = Deadline.after(ANNOUNCE_LIMIT);
    List<SupervisedFolder> open = unanswered(programs());
    while (!open.isEmpty() && !end.isOver()) {
      Deadline.pauseUnlessInterrupted(PAUSE);
      open = unanswered(open);
    }
    isAnnounced = open.isEmpty();
    return open.stream().filter(SupervisedFolder::hasOwner).map(folder -> folder.record().task());
  }

  private List<SupervisedFolder> unanswered(List<SupervisedFolder> folders) {
    List<CompletableFuture<Boolean>> answered = folders.stream().map(this::offer).toList();
    return IntStream.range(0, folders.size())
        .filter(index -> !answered.get(index).join())
        .mapToObj(folders::get)
        .filter(SupervisedFolder::isAdoptable)
        .toList();
  }

  private CompletableFuture<Boolean> offer(SupervisedFolder folder) {
    AttemptRecord record = folder.record();
    return tasks
        .offer(
            new AttemptOffer(
                record.task(),
                record.attempt(),
                record.token(),
                context.agent().incarnation(),
                folder.report().ran(),
                true))
        .handle((_, failure) -> failure == null)
        .toCompletableFuture()
        .completeOnTimeout(false, OFFER_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void stop() {
    CompletableFuture.delayedExecutor(KILL_LIMIT.toSeconds(), TimeUnit.SECONDS)
        .execute(() -> LeaseKeeper.halt("its warden has not completed the restart"));
    recordStop();
    components.silence();
    components.stop();
  }

  /** A task that has missed the announcement would take a recorded stop as its program's end. */
  private void recordStop() {
    if (isAnnounced) {
      var _ =
          OrderlyStop.record(context, context.agent().incarnation())
              .exceptionally(_ -> Done.getInstance())
              .toCompletableFuture()
              .join();
    }
  }

  /** A worker knows no version but its own. */
  private List<String> versions() {
    if (context.self().identity().isWorker()) {
      return List.of(ProgramVersion.CURRENT.toString());
    }
    return Stream.concat(
            context.reach().get().members().stream()
                .flatMap(member -> context.cluster().version(member).stream()),
            context.workers().current().values().stream().map(WorkerBoard.Worker::version))
        .distinct()
        .toList();
  }
}
