package io.mycelium.actors.step;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.task.TaskState;
import io.mycelium.actors.task.body.KilledProcesses;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.Release;
import io.mycelium.runtime.exec.KilledMarker;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;

/** Judges whether a task with the right key may stand for new work. Pure. */
public final class ReuseDecisions {
  /** A change of a live setting has reached the running nodes after this time. */
  public static final Duration SETTLE = Duration.ofSeconds(3);

  private ReuseDecisions() {}

  /**
   * Why a task can't be awaited or reused; empty if it can, as long as its outputs exist.
   *
   * @param own whether the asker has started it, and so takes its outcome as that of any task
   * @param settings the digest of the component's settings from each time on, in milliseconds
   */
  public static Optional<String> objection(
      StoredTask task,
      Recipe recipe,
      boolean own,
      RanReleases ran,
      NavigableMap<Long, Digest> settings) {
    if (!TaskOrigin.Step.isSubmittedWith(task.first().cause())) {
      return Optional.of("a task with other work has its id");
    }
    if (!(task.state() instanceof TaskState.Ended end)) {
      NetworkTask.Need need = task.first().body().loads().getFirst();
      return ran.log()
              .newestFirst(need.component())
              .anyMatch(is -> is.isUsable() && need.range().contains(is.version()))
          ? otherMemory(task, recipe, ran).filter(_ -> !own)
          : Optional.of("the release of the earlier task is withdrawn");
    }
    return switch (end.outcome()) {
      case FAILED -> Optional.of("the earlier task failed").filter(_ -> !own);
      case CANCELLED -> Optional.of("the earlier task was cancelled").filter(_ -> !own);
      case SUCCEEDED ->
          distrust(task, ran).or(() -> mismatch(task, recipe, ran, settings).filter(_ -> !own));
    };
  }

  /**
   * Why a result is reused only on request, if its program has had a hidden input or may have one
   * now.
   *
   * @param submission the cause of the asker's tasks; a retried run keeps its own results
   * @param hasState whether any task of the component has had files in its state folder
   */
  public static Optional<String> hiddenInput(StoredTask task, Cause submission, boolean hasState) {
    if (!task.hasSucceeded()
        || TaskOrigin.Step.starter(submission)
            .equals(TaskOrigin.Step.starter(task.first().cause()))) {
      return Optional.empty();
    }
    return Optional.ofNullable(task.hiddenInput())
        .map(
            hiddenInput ->
                switch (hiddenInput) {
                  case MACHINE -> "the earlier task ran without the sandbox";
                  case STATE -> "the earlier task had files in its state folder";
                })
        .or(
            () ->
                Optional.of("its component has had files in its state folder")
                    .filter(_ -> hasState))
        .map("not reused, since %s; 'reuse: true' allows it"::formatted);
  }

  /** Whether an open task may succeed with killed processes, for which this work would fail. */
  public static boolean isLaxer(StoredTask task, Work work, Cause submission) {
    return task.state() instanceof TaskState.Open open
        && KilledProcesses.arePassed(open.order().body().work().options(), open.order().cause())
        && !KilledProcesses.arePassed(work.options(), submission);
  }

  /** Whether a task has yet to start, and may wait for other reasons than this work would. */
  public static boolean waitsOtherwise(StoredTask task, Work work) {
    Work its = task.first().body().work();
    return waits(task)
        && !(its.requirements().equals(work.requirements())
            && its.options().where().equals(work.options().where())
            && Objects.equals(its.options().memoryBytes(), work.options().memoryBytes())
            && its.options().milliCpus() == work.options().milliCpus());
  }

  private static boolean waits(StoredTask task) {
    return task.state() instanceof TaskState.Open
        && !(task.state() instanceof TaskState.Running || task.state() instanceof TaskState.Paused);
  }

  /** The key leaves memory out, and a task that asks for more than this work may never start. */
  private static Optional<String> otherMemory(StoredTask task, Recipe recipe, RanReleases ran) {
    NetworkTask body = task.first().body();
    ComponentId component = recipe.component();
    String operation = body.work().operation();
    return waits(task)
            && ran.memoryBytes(component, body.loads().getFirst().range(), operation)
                > ran.memoryBytes(component, VersionRange.exactly(recipe.version()), operation)
        ? Optional.of("the earlier task waits for more memory")
        : Optional.empty();
  }

  private static Optional<String> distrust(StoredTask task, RanReleases ran) {
    NodeId node = task.leases().getFirst().node();
    if (ran.log().revokedNodes().stream().anyMatch(revoked -> revoked.node().equals(node))) {
      return Optional.of("the node of the earlier task is revoked");
    }
    return task.leases().stream()
        .filter(lease -> ran.of(lease).filter(Release::isUsable).isEmpty())
        .findFirst()
        .map(
            lease ->
                "the earlier task ran %s@%s, which is withdrawn"
                    .formatted(lease.component(), lease.version()));
  }

  /** The key says what the task was meant to run with; its events say what it did run with. */
  private static Optional<String> mismatch(
      StoredTask task, Recipe recipe, RanReleases ran, NavigableMap<Long, Digest> settings) {
    if (task.outputs().stream().anyMatch(file -> file.name().equals(KilledMarker.NAME))) {
      return Optional.of(
          "processes of the earlier task were killed; its program must wait for them");
    }
    if (!ran.contentOf(task.leases(), recipe.component(), task.first().body().work().operation())
        .equals(recipe.content())) {
      return Optional.of("the earlier task ran with other dependencies");
    }
    if (task.first().body().baseline() != null
        && ran.of(task.leases().getFirst()).filter(is -> is.traits().program()).isPresent()) {
      return Optional.empty();
    }
    long fromMs = Objects.requireNonNull(settings.floorKey(task.startedMs() - SETTLE.toMillis()));
    return settings.subMap(fromMs, true, Math.max(fromMs, task.changedMs()), true).values().stream()
            .allMatch(recipe.settings()::equals)
        ? Optional.empty()
        : Optional.of("the settings changed while the earlier task ran");
  }
}
