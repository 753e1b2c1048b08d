package io.mycelium.node.erasure;

import io.mycelium.api.NodeId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.routes.TasksApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The progress and the findings of one erasure. Thread-safe. */
final class Tally {
  private static final int MAX_KEPT = 1_000;
  private static final String PENDING =
      "until a node is back, new backups of its machine may have the files too; repeat the command then, since a copy stays if the node's clock was ahead";

  private final Map<String, String> kept = new TreeMap<>();
  private final Set<NodeId> behind = new TreeSet<>();
  private final Set<NodeId> removed = new TreeSet<>();

  private final List<String> remarks = new ArrayList<>();
  private final Set<Digest> absentLists = new TreeSet<>();
  private final Set<Digest> remaining = new TreeSet<>();
  private long eventsRead;
  private int files;
  private int erased;
  private int withoutEvents;
  private int plain;

  synchronized void read(long events) {
    eventsRead = events;
  }

  synchronized void erased(int tasks, int ofThemWithoutEvents, int plainBeside) {
    erased += tasks;
    withoutEvents += ofThemWithoutEvents;
    plain += plainBeside;
  }

  /** A file that was kept for a later task of the same erasure goes with that task. */
  synchronized void files(Set<Digest> deleted, Map<Digest, String> staying, List<Digest> notGone) {
    remaining.removeAll(deleted);
    remaining.addAll(notGone);
    files += deleted.size();
    deleted.forEach(file -> kept.remove(file.hex()));
    staying.entrySet().stream()
        .limit(MAX_KEPT - kept.size())
        .forEach(file -> kept.put(file.getKey().hex(), file.getValue()));
  }

  /** The files that a member may still have after the order to delete them. */
  synchronized List<Digest> remaining() {
    return List.copyOf(remaining);
  }

  synchronized void note(String sentence) {
    remarks.add(sentence);
  }

  synchronized void absentList(Digest list) {
    absentLists.add(list);
  }

  synchronized void behind(NodeId node) {
    behind.add(node);
  }

  synchronized boolean isBehind(NodeId node) {
    return behind.contains(node);
  }

  synchronized void removed(NodeId node) {
    removed.add(node);
  }

  synchronized TasksApi.ErasureFacts progress() {
    return new TasksApi.ErasureFacts(
        false, eventsRead, files, Map.of(), List.of(), erased, List.of(), false, List.of());
  }

  synchronized TasksApi.ErasureFacts result(List<String> notes) {
    List<String> all = new ArrayList<>(notes);
    all.addAll(remarks);
    if (plain > 0) {
      all.add(
          "%d of its tasks are unencrypted and can't be erased, because they were submitted without tasks.erasable"
              .formatted(plain));
    }
    if (!remaining.isEmpty()) {
      all.add(
          "a member still has %d of its files, which were stored again during the erasure, or has not confirmed their deletion; repeat the command"
              .formatted(remaining.size()));
    }
    if (!removed.isEmpty()) {
      all.add(
          "it ran on %d nodes that have left the fleet, such as %s; wipe their disks, which may still have its files and logs"
              .formatted(removed.size(), removed.iterator().next().shortForm()));
    }
    if (!absentLists.isEmpty()) {
      all.add(
          "the fleet no longer has %d of its lists of files; if a list was lost, and not erased or expired, the files in it stay until they expire"
              .formatted(absentLists.size()));
    }
    if (withoutEvents > 0) {
      all.add(
          "the keys are destroyed, but this node lacks the events of %d of its tasks; their files and logs go when they expire, or if you put their archive or sealed file back and repeat the command"
              .formatted(withoutEvents));
    }
    List<String> pending =
        behind.stream().filter(node -> !removed.contains(node)).map(NodeId::value).toList();
    return new TasksApi.ErasureFacts(
        true,
        eventsRead,
        files,
        new TreeMap<>(kept),
        pending,
        erased,
        all,
        pending.isEmpty() && remaining.isEmpty(),
        pending.isEmpty() ? List.of(Erasure.BACKUPS) : List.of(PENDING, Erasure.BACKUPS));
  }
}
