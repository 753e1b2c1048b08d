package io.mycelium.cli.exec;

import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** The tasks that this process has started and waits for. Ctrl-C cancels them. Thread-safe. */
final class OpenCommands {
  /** The longest wait for a submission that is under way when the process is told to end. */
  private static final Duration SUBMISSION_LIMIT = Duration.ofSeconds(10);

  private final Connection fleet;
  private final Set<TaskId> open = ConcurrentHashMap.newKeySet();
  private final ReadWriteLock submitting = new ReentrantReadWriteLock();
  private volatile boolean isStopped;
  private volatile boolean hasSubmitted;

  OpenCommands(Connection fleet) {
    this.fleet = fleet;
  }

  /** Submits a task, unless the process is ending. */
  Task submit(TaskSubmission task, List<NamedFile> files) {
    submitting.readLock().lock();
    try {
      if (isStopped) {
        throw new RefusedException("the command was stopped");
      }
      open.add(task.id());
      Task accepted = accepted(task, files);
      hasSubmitted = true;
      open.remove(task.id());
      // Others may wait for a task that they have started.
      if (!accepted.facts(TaskStatusFacts.Reuse.class).reused()) {
        open.add(accepted.id());
      }
      return accepted;
    } finally {
      submitting.readLock().unlock();
    }
  }

  private Task accepted(TaskSubmission task, List<NamedFile> files) {
    try {
      return fleet.submit(task, files);
    } catch (RefusedException e) {
      // The id may be that of somebody else's task.
      if (!Connection.mayPass(e)) {
        open.remove(task.id());
      }
      throw e;
    }
  }

  boolean hasSubmitted() {
    return hasSubmitted;
  }

  boolean isStopped() {
    return isStopped;
  }

  void ended(TaskId task) {
    open.remove(task);
  }

  /** Starts no further task, and cancels the open ones after Ctrl-C. Other signals leave them. */
  void stop(String howToReturn, Runnable beforeCancelling) {
    isStopped = true;
    if (!ExitHook.isInterrupt()) {
      fleet.err().println("mycelium: what was submitted goes on; " + howToReturn);
      return;
    }
    beforeCancelling.run();
    awaitSubmissions();
    for (TaskId task : open) {
      try {
        fleet.cancel(task);
      } catch (RefusedException e) {
        fleet
            .err()
            .printf(
                "mycelium: task %s may go on (%s); run 'mycelium task cancel %1$s'%n",
                task, e.getMessage());
      }
    }
  }

  private void awaitSubmissions() {
    try {
      if (submitting.writeLock().tryLock(SUBMISSION_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
        submitting.writeLock().unlock();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
