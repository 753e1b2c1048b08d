package io.mycelium.node.erasure;

import io.mycelium.actors.agent.file.FilePeers;
import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.erasure.TaskTraces;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileReference;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.node.reference.ReferenceSearch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Deletes the files and logs of tasks whose keys are gone, unless other work has them. Blocks.
 *
 * @param pause waits for the given time
 */
public record FileEraser(
    FleetFiles files, ReferenceSearch references, ErasureOrders orders, Consumer<Duration> pause)
    implements TaskEraser.StoredFiles {
  /** Work stores its files first, and within this time writes the event that names them. */
  private static final Duration NAMED_WITHIN = Duration.ofSeconds(2);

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
    if (!further.isEmpty() && !kept(traces, tally).keySet().containsAll(further)) {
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
      staying.putAll(kept(all, tally));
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

  /** The files that are kept, each with the work that needs it. */
  private Map<Digest, String> kept(TaskTraces traces, Tally tally) {
    return references.find(traces.files(), tally::read).strongest().values().stream()
        .collect(Collectors.toMap(FileReference::digest, FileReference::owner));
  }

  /**
   * Returns the time of the erasure, once other work that has stored these files up to then has
   * named them. That time is the present, unless the clock of a holder is ahead.
   */
  private long awaitNewWork(Set<Digest> some) {
    long nowMs = files.peers().folder().nowMs();
    long storedMs =
        files.peers().survey(List.copyOf(some), false, SURVEY_LIMIT).copies().values().stream()
            .flatMap(copies -> copies.values().stream())
            .mapToLong(FileCopy::lastStoredMs)
            .reduce(0, Math::max);
    if (nowMs - storedMs < NAMED_WITHIN.toMillis()) {
      pause.accept(NAMED_WITHIN);
    }
    return Math.max(nowMs, storedMs);
  }
}
