package io.mycelium.node.erasure;

import io.mycelium.actors.agent.file.FilePeers;
import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.erasure.TaskTraces;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileClaims;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.FileDecisions;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.node.reference.ReferenceSearch;
import io.mycelium.persistence.JournalUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the files and logs of tasks whose keys are gone, unless other work has them. Blocks.
 *
 * @param pause waits for the given time
 */
public record FileEraser(
    FleetFiles files, ReferenceSearch references, ErasureOrders orders, Consumer<Duration> pause)
    implements TaskEraser.StoredFiles {
  private static final Logger LOG = LoggerFactory.getLogger(FileEraser.class);

  /** An erasure waits this long for work that has just stored a file and not yet claimed it. */
  private static final Duration CLAIMED_WITHIN = Duration.ofSeconds(2);

  private static final Duration SURVEY_LIMIT = Duration.ofSeconds(5);

  @Override
  public byte[] read(StoredFile list) {
    return files.read(list);
  }

  @Override
  public Set<Digest> stored(List<Digest> some) {
    return files.peers().survey(some, false, SURVEY_LIMIT).copies().keySet();
  }

  /** Erases the files that a node names when it learns of an erasure late. */
  public void deleteFurther(Erasure erasure, List<Digest> further, ErasureLog log) {
    TaskTraces traces =
        new TaskTraces(erasure.attempts(), Set.copyOf(erasure.nodes()), Set.copyOf(further));
    Tally tally = new Tally();
    // An entry for files that stay would make the node name them again, without end.
    if (!further.isEmpty() && !kept(traces.files(), tally).keySet().containsAll(further)) {
      delete(List.of(new TaskEraser.Group(erasure.tasks(), traces)), log, tally);
    }
  }

  @Override
  public void delete(List<TaskEraser.Group> groups, ErasureLog log, Tally tally) {
    Set<Digest> deleted = new HashSet<>();
    Map<Digest, String> staying = new HashMap<>();
    for (List<TaskEraser.Group> left = groups; !left.isEmpty(); ) {
      TaskTraces all = TaskTraces.ofAll(left.stream().map(TaskEraser.Group::traces).toList());
      long untilMs = awaitNewWork(all.files());
      staying.putAll(keptForCertain(all.files(), tally));
      List<TaskEraser.Group> again = new ArrayList<>();
      for (TaskEraser.Group group : left) {
        List<Digest> going =
            group.traces().files().stream().filter(file -> !staying.containsKey(file)).toList();
        Erasure whole =
            new Erasure(
                    group.tasks().getFirst(),
                    true,
                    group.traces().attempts(),
                    List.copyOf(group.traces().nodes()),
                    going,
                    untilMs)
                .ofAll(group.tasks());
        Set<Digest> further = orders.send(whole, log, tally);
        deleted.addAll(going);
        if (!group.traces().files().containsAll(further)) {
          again.add(group.with(further));
        }
      }
      left = again;
    }
    FilePeers.Survey check = files.peers().survey(List.copyOf(deleted), false, SURVEY_LIMIT);
    // A member that has taken the order may have spared any file, so its silence proves nothing.
    boolean complete =
        orders.members().get().stream()
            .allMatch(node -> check.answered().contains(node) || tally.isBehind(node));
    List<Digest> remaining =
        (complete ? check.copies().keySet() : deleted)
            .stream()
                .filter(
                    file -> !file.equals(FileFolder.EMPTY.digest()) && !staying.containsKey(file))
                .toList();
    remaining.forEach(deleted::remove);
    tally.files(deleted, staying, remaining);
  }

  /** Like {@link #kept}, but fails if a node that told no claims may have one to another file. */
  private Map<Digest, String> keptForCertain(Set<Digest> some, Tally tally) {
    ClaimSurvey.Findings found = new ClaimSurvey(orders.relay()).to(some);
    Set<NodeId> silent = new HashSet<>(orders.known().get());
    silent.removeAll(found.answered());
    // INVARIANT: attempts are read before references, for the same reason as claims.
    StoredTask attempt = references.oldestAttemptOn(silent).orElse(null);
    Map<Digest, String> kept = kept(some, found.claims(), tally);
    List<Digest> going =
        some.stream()
            .filter(file -> !kept.containsKey(file) && !file.equals(FileFolder.EMPTY.digest()))
            .toList();
    long storedMs = silent.isEmpty() ? 0 : lastStoredMs(going);
    if (attempt != null && storedMs > attempt.startedMs() - CLAIMED_WITHIN.toMillis()) {
      throw new FileStoreException(
          FileStoreException.Reason.UNAVAILABLE,
          "task %1$s may have stored an equal file, and its node does not answer; wait for that attempt to end, or run 'mycelium task cancel %1$s'"
              .formatted(attempt.first().task()));
    }
    long waitMs = storedMs + FileClaims.NAMED_WITHIN.toMillis() - files.peers().folder().nowMs();
    if (waitMs > 0 && !Collections.disjoint(silent, orders.members().get())) {
      throw new FileStoreException(
          FileStoreException.Reason.UNAVAILABLE,
          "new work may be about to use an equal file, and a member does not answer; repeat the command in %d s"
              .formatted(Math.ceilDiv(waitMs, 1_000)));
    }
    return kept;
  }

  /** The files that are kept, each with the work that needs it. */
  private Map<Digest, String> kept(Set<Digest> some, Tally tally) {
    return kept(some, new ClaimSurvey(orders.relay()).to(some).claims(), tally);
  }

  private Map<Digest, String> kept(Set<Digest> some, Set<ClaimSurvey.Claim> claims, Tally tally) {
    // INVARIANT: claims are read first. Work whose claim has ended by then has written its event.
    Set<String> open = claims.isEmpty() ? Set.of() : references.openTasks();
    Map<Digest, String> kept = new HashMap<>();
    for (ClaimSurvey.Claim claim : claims) {
      if (open.contains(claim.owner())) {
        kept.put(claim.file(), "task " + claim.owner());
      } else if (claim.owner().equals(FileClaims.SUBMISSION)) {
        kept.put(claim.file(), claim.owner());
      } else if (claim.owner().startsWith(FileClaims.LATE)) {
        TaskId task = new TaskId(claim.owner().substring(FileClaims.LATE.length()));
        if (references.keepsFiles(task)) {
          kept.put(claim.file(), "task " + task);
        }
      }
    }
    references
        .find(some, tally::read)
        .strongest()
        .forEach((file, reference) -> kept.put(file, reference.owner()));
    return kept;
  }

  /**
   * Call it before this member applies an earlier erasure. Later work may use a file whose copy has
   * lost its later time, as one from a backup has. Fails if the references can't be read.
   */
  public void spareUsed(List<Digest> erased, long untilMs) {
    FileFolder folder = files.peers().folder();
    Set<Digest> covered =
        erased.stream()
            .flatMap(file -> folder.find(file).stream())
            .filter(copy -> FileDecisions.isErased(copy, untilMs))
            .map(copy -> copy.file().digest())
            .collect(Collectors.toSet());
    if (!covered.isEmpty()) {
      kept(covered, new Tally())
          .keySet()
          .forEach(file -> folder.update(file, own -> own.storedAfter(untilMs)));
    }
  }

  /** Deletes this member's copy of a file that is back after its erasure, unless work uses it. */
  public void eraseAgain(Digest file, long untilMs) {
    try {
      spareUsed(List.of(file), untilMs);
      files.peers().folder().erase(file, untilMs);
    } catch (UnavailableException | JournalUnavailableException | FileStoreException e) {
      LOG.warn("the erased file {} stays until the next pass: {}", file, e.getMessage());
    }
  }

  /**
   * Returns the time of the erasure, once other work that has stored these files up to then has
   * named them. That time is the present, unless the clock of a holder is ahead.
   */
  private long awaitNewWork(Set<Digest> some) {
    long nowMs = files.peers().folder().nowMs();
    long storedMs = lastStoredMs(List.copyOf(some));
    if (nowMs - storedMs < CLAIMED_WITHIN.toMillis()) {
      pause.accept(CLAIMED_WITHIN);
    }
    return Math.max(nowMs, storedMs);
  }

  private long lastStoredMs(List<Digest> some) {
    return files.peers().survey(some, false, SURVEY_LIMIT).copies().values().stream()
        .flatMap(copies -> copies.values().stream())
        .mapToLong(FileCopy::lastStoredMs)
        .reduce(0, Math::max);
  }
}
