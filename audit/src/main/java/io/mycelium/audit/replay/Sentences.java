package io.mycelium.audit.replay;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskCipher;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskFailure;
import io.mycelium.actors.task.TaskState;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.replay.History.Recorded;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Events in words. */
final class Sentences {
  /** The most files or tasks that a sentence names. */
  static final int MAX_NAMED = 10;

  /** The most names in one of several lists of a sentence. */
  private static final int FEW = 3;

  private Sentences() {}

  /** A principal as the subject of a sentence. */
  static String who(Cause cause) {
    String principal = cause.principal();
    if (principal.startsWith("service:")) {
      return "Service " + principal.substring("service:".length());
    }
    if (principal.startsWith("resident:")) {
      return "Resident " + principal.substring("resident:".length());
    }
    return principal.matches("node:[0-9a-f]{64}")
        ? node(new NodeId(principal.substring("node:".length())))
        : principal.startsWith("core:") ? "the fleet" : "'" + principal + "'";
  }

  static String node(NodeId node) {
    return "node " + node;
  }

  static String leases(int count) {
    return count(count, "lease");
  }

  /** A number with its noun, whose plural ends in s. */
  static String count(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  /** The job of the option {@code after-job}, if the event of a task is about that. */
  static Optional<String> awaitedJob(TaskState before, TaskEvent.PredecessorSucceeded event) {
    return before instanceof TaskState.Known task
        ? Optional.ofNullable(task.order().body().work().options().afterJob())
            .filter(job -> event.predecessor().equals(TaskOrigin.OfJob.idOf(job)))
        : Optional.empty();
  }

  static String ofTask(String id, Recorded<TaskEvent, TaskState> recorded) {
    String task = "task " + id;
    return switch (TaskCipher.withoutMessage(recorded.event())) {
      case TaskEvent.Submitted e ->
          "%s submitted %s: operation '%s' of %s%s%s."
              .formatted(
                  who(e.cause()),
                  task,
                  e.body().work().operation(),
                  needs(e.body().loads()),
                  options(e.body().work().options()),
                  with("input", FileTrail.inputs(e)));
      case TaskEvent.Placed e ->
          "Attempt %d of %s was placed on %s (incarnation %d)%s."
              .formatted(
                  e.attempt(),
                  task,
                  node(e.node()),
                  e.incarnation(),
                  e.besides().isEmpty() ? "" : ", where it also needs " + needs(e.besides()));
      case TaskEvent.Running e ->
          "Attempt %d began to run with %s.".formatted(e.attempt(), leased(e.leases()));
      case TaskEvent.Adoptable e when e.restarting() ->
          "The node of attempt %d announced a planned restart.".formatted(e.attempt());
      case TaskEvent.Adoptable e ->
          "The node of attempt %d declared that its program can be paused and adopted."
              .formatted(e.attempt());
      case TaskEvent.Paused e ->
          "Attempt %d was paused, because %s; %s."
              .formatted(
                  e.attempt(),
                  e.reason(),
                  e.until().isAfter(e.at())
                      ? "no other node was to take the task until "
                          + e.until().truncatedTo(ChronoUnit.SECONDS)
                      : "it had run so briefly that another node could take the task at once");
      case TaskEvent.Adopted e ->
          "Attempt %d was adopted by incarnation %d of its node after it had run for %s, and went on with %s."
              .formatted(
                  e.attempt(),
                  e.leases().getFirst().incarnation(),
                  Durations.text(e.ran()),
                  leased(e.leases()));
      case TaskEvent.Rebound e ->
          "Attempt %d went on with %s.".formatted(e.attempt(), leased(e.leases()));
      case TaskEvent.AttemptLost e -> "Attempt %d was lost: %s.".formatted(e.attempt(), e.reason());
      case TaskEvent.AttemptFailed e when !e.usesRetry() ->
          "Attempt %d failed on a node without disk space, which used no retry: %s."
              .formatted(e.attempt(), TaskFailure.of(e.code(), e.reason()).message());
      case TaskEvent.AttemptFailed e ->
          "Attempt %d failed, so retry %d was due after %s: %s."
              .formatted(
                  e.attempt(),
                  e.retry(),
                  Durations.text(e.backoff()),
                  TaskFailure.of(e.code(), e.reason()).message());
      case TaskEvent.PredecessorSucceeded e ->
          "%s, which %s waited for, had succeeded%s."
              .formatted(
                  awaitedJob(recorded.before(), e)
                      .map(job -> "Job " + job)
                      .orElse("Task " + e.predecessor()),
                  task,
                  with("output", e.inputs()));
      case TaskEvent.Retried e ->
          "%s retried %s%s."
              .formatted(
                  who(e.cause()),
                  task,
                  e.cause().command().equals(TaskCommand.Retry.FORCED) ? " with --force" : "");
      case TaskEvent.IsolationRaised e ->
          "Later attempts get a process of their own: %s.".formatted(e.evidence());
      case TaskEvent.Held e ->
          "Attempt %d could continue on its node (on-cut-off), so the next one had to wait."
              .formatted(e.attempt());
      case TaskEvent.Preferred e ->
          "Attempt %d preferred these nodes for the next one: %s."
              .formatted(e.attempt(), e.nodes().stream().map(each -> node(each)).toList());
      case TaskEvent.CancelRequested e -> "'%s' asked to cancel %s.".formatted(e.principal(), task);
      case TaskEvent.LogKept e ->
          "The %s of attempt %d was stored as file %s."
              .formatted(e.log().name(), e.attempt(), e.log().digest());
      case TaskEvent.Succeeded e ->
          "Task %s succeeded in attempt %d%s."
              .formatted(id, e.attempt(), with("output", FileTrail.outputs(e)));
      case TaskEvent.Failed e -> "Task %s failed: %s.".formatted(id, e.reason());
      case TaskEvent.Cancelled e -> "Task %s was cancelled: %s.".formatted(id, e.reason());
      case TaskEvent.StaleRefused e ->
          "A late report of attempt %d was refused: %s.".formatted(e.attempt(), e.what());
    };
  }

  /** Events that explain nothing, such as refused stale requests, appear by their type. */
  static String ofInstance(InstanceId id, Version version, Recorded<ComponentEvent, ?> recorded) {
    String release = id.component() + "@" + version;
    TaskId task = recorded.envelope().cause().task();
    String purpose = task == null ? "" : " for task " + task;
    String action =
        switch (recorded.event()) {
          case ComponentEvent.DiscoveryStarted _ -> "looked for sources of " + release + purpose;
          case ComponentEvent.PreheatStarted _ ->
              "was asked by %s to preheat %s".formatted(who(recorded.envelope().cause()), release);
          case ComponentEvent.DownloadStarted e ->
              "began to download %s (%d bytes)%s".formatted(release, e.totalBytes(), purpose);
          case ComponentEvent.BundleCached e ->
              "verified and cached %s, signed by key %s: %s"
                  .formatted(release, e.evidence().key().shortForm(), sources(e.evidence()));
          case ComponentEvent.BundleFound _ -> "found %s on its disk".formatted(release);
          case ComponentEvent.FetchFailed e -> "could not fetch " + release + ": " + e.reason();
          case ComponentEvent.BundleQuarantined e -> "quarantined " + release + ": " + e.evidence();
          case ComponentEvent.BundleKept e -> "kept " + release + " on its disk: " + e.why();
          case ComponentEvent.BundleRemoved e -> "deleted " + release + ": " + e.why();
          case ComponentEvent.ReleaseYanked _ -> "learned that %s was withdrawn".formatted(release);
          case ComponentEvent.ReleaseAllowed _ -> "may use %s again".formatted(release);
          case ComponentEvent.LoadStarted e ->
              "decided to load %s as generation %d%s".formatted(release, e.generation(), purpose);
          case ComponentEvent.SlotActivated e ->
              "loaded %s in %d ms, using %d bytes of memory"
                  .formatted(release, e.durationMs(), e.memoryBytes());
          case ComponentEvent.SlotIsolated e ->
              "isolated %s in the %s tier: %s".formatted(release, e.isolation().text(), e.why());
          case ComponentEvent.UpdateDeferred e ->
              "deferred the update of %s to %s until %s"
                  .formatted(release, e.to(), Instant.ofEpochMilli(e.untilEpochMs()));
          case ComponentEvent.LoadFailed e -> "could not load " + release + ": " + e.reason();
          case ComponentEvent.DrainStarted e ->
              "closed " + release + " to new tasks: " + e.reason();
          case ComponentEvent.SlotUnloaded _ -> "unloaded " + release;
          case ComponentEvent.SlotLeaked e -> "could not free " + release + ", held by " + e.path();
          case ComponentEvent.SlotLost e -> "no longer had " + release + " loaded: " + e.reason();
          case ComponentEvent.SlotDied e -> "saw the process of " + release + " end: " + e.reason();
          case ComponentEvent.SlotStalled e -> "saw " + release + " stall: " + e.evidence();
          case ComponentEvent.SlotEndedNode e -> "was ended by " + release + ": " + e.evidence();
          case ComponentEvent.LeaseGranted e -> "granted " + lease(e.lease());
          case ComponentEvent.LeaseReleased e -> "got back " + lease(e.lease());
          case ComponentEvent.SharedLeaseReleased e ->
              "got back %s, under which %s had begun and ended"
                  .formatted(lease(e.lease()), count(e.used().size(), "attempt"));
          case ComponentEvent.LeaseSuperseded e ->
              "ended %s in favour of attempt %d".formatted(lease(e.lease()), e.byAttempt());
          case ComponentEvent.LeaseExpired e ->
              "ended %s after %d ms without renewal".formatted(lease(e.lease()), e.silentMs());
          case ComponentEvent.LeaseVoided e -> "lost " + lease(e.lease()) + ": " + e.reason();
          default -> "recorded %s for %s".formatted(recorded.envelope().payload().type(), release);
        };
    return "Node %s %s.".formatted(id.node(), action);
  }

  /** A clause that names the first of these inputs or outputs; empty for none. */
  static String with(String role, List<TaskFile> files) {
    return files.isEmpty()
        ? ""
        : ", with the %s%s %s"
            .formatted(
                role,
                files.size() == 1 && !StoredLists.isList(files.getFirst()) ? "" : "s",
                some(
                    files.stream()
                        .map(
                            file ->
                                "%s'%s' (%s)"
                                    .formatted(
                                        StoredLists.isList(file) ? "in the stored list " : "",
                                        file.name(),
                                        file.digest()))
                        .toList(),
                    files.size()));
  }

  /** The first items of so many, and how many more there are. */
  static String some(List<String> items, long count) {
    return first(MAX_NAMED, items, count);
  }

  /** Like {@link #some}, but shorter. */
  static String few(Collection<String> items, long count) {
    return first(FEW, items, count);
  }

  static String few(Collection<String> items) {
    return few(items, items.size());
  }

  private static String first(int limit, Collection<String> items, long count) {
    return items.stream().limit(limit).collect(Collectors.joining(", "))
        + (count > limit ? " and %d more".formatted(count - limit) : "");
  }

  private static String options(Scheduling options) {
    return options.equals(Scheduling.NONE)
        ? ""
        : options.options().entrySet().stream()
            .map(option -> "--%s %s".formatted(option.getKey(), option.getValue()))
            .collect(Collectors.joining(" ", " (", ")"));
  }

  private static String lease(Lease lease) {
    if (lease.holder().isShared()) {
      return "a lease that items and steps share on %s@%s"
          .formatted(lease.component(), lease.version());
    }
    return "the lease of task %s (attempt %d) on %s@%s"
        .formatted(lease.task(), lease.attempt(), lease.component(), lease.version());
  }

  private static String leased(List<Lease> leases) {
    return leases.stream()
        .map(lease -> lease.component() + "@" + lease.version())
        .collect(Collectors.joining(", "));
  }

  private static String needs(List<NetworkTask.Need> needs) {
    return needs.stream()
        .map(
            need ->
                need.component()
                    + (need.range().equals(VersionRange.ANY) ? "" : " " + need.range()))
        .collect(Collectors.joining(", "));
  }

  private static String sources(BundleEvidence evidence) {
    String sources =
        evidence.sources().stream()
            .filter(source -> source.transferredBytes() > 0)
            .map(
                source ->
                    "%d bytes from %s %s"
                        .formatted(
                            source.transferredBytes(),
                            source.kind().isPeer() ? "node" : "the trusted source",
                            P2PClient.nodeOf(new SourceId(source.source()))
                                .map(NodeId::value)
                                .orElse(source.source())))
            .collect(Collectors.joining(", "));
    return sources.isEmpty() ? "all of its bytes were on the disk already" : sources;
  }
}
