package io.mycelium.node.api.job;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.node.api.entity.RecentPass;
import io.mycelium.node.api.reuse.SharedTasks;
import io.mycelium.node.content.PlanKeys;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Launches the items of one job that reuses work. Calls block, and may be repeated. */
public final class SharedItems {
  private final JobName name;
  private final SharedTasks tasks;
  private final JobOwners owners;
  private final RecentPass settingsAreRecent = new RecentPass(System::nanoTime);
  private volatile NavigableMap<Long, Digest> settings = new TreeMap<>();

  public SharedItems(JobName name, SharedTasks tasks, JobOwners owners) {
    this.name = name;
    this.tasks = tasks;
    this.owners = owners;
  }

  /**
   * See {@link JobPorts.Launcher#launch}. A cancelled job cancels only the tasks that it started.
   */
  public Launch launch(JobState job, int item, PlainItems items) {
    if (items.isErased(item)) {
      return LaunchRules.refused(PlanKeys.erased());
    }
    Recipe recipe = Objects.requireNonNull(job.plan().recipe());
    Submitter by = job.submitter();
    var _ =
        settingsAreRecent.refusal(
            () -> {
              settings = tasks.recipes().settings(recipe);
              return Optional.empty();
            });
    SharedTasks.Asker asker =
        new SharedTasks.Asker(
            new Principal(by.name(), Role.valueOf(by.role())),
            SharedTasks.traceOf(TaskOrigin.OfJob.idOf(name.value()), by.trace()),
            recipe,
            settings,
            job.plan().isErasable());
    NetworkTask task = items.task(item);
    Digest key = job.plan().keyOf(task);
    Work work = task.work();
    if (job.cancelledBy() != null) {
      return cancel(asker, tasks.find(asker, key, work));
    }
    try {
      owners.require(by, ApiError.UNAVAILABLE, "cancel the job and retry it");
      return tasks.obtain(asker, key, work, name.task(item)).launch();
    } catch (ApiException e) {
      return LaunchRules.refused(e);
    }
  }

  private Launch cancel(SharedTasks.Asker asker, SharedTasks.Found found) {
    if (!found.isOwn()) {
      return Launch.failed("the job was cancelled");
    }
    if (!found.launch().hasEnded()) {
      tasks.cancel(found.task(), asker.who().name(), asker.trace());
    }
    return found.launch();
  }
}
