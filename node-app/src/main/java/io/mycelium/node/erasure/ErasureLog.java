package io.mycelium.node.erasure;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.TaskId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.distribution.Digest;
import io.mycelium.persistence.JournalReader;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/**
 * The log of erasures. Each entry replaces the one value of a key-value store, whose events are the
 * log, so that store never fills up. Blocks.
 *
 * @param writer appends an entry in the name of whoever erases
 */
public record ErasureLog(JournalReader journal, Consumer<Erasure> writer) {
  static ErasureLog of(JournalReader journal, KeyValueStore store) {
    return new ErasureLog(journal, entry -> put(store, entry));
  }

  /** Records a request for at most {@link Erasure#MAX_TASKS} tasks. */
  void request(List<TaskId> tasks, List<Digest> files) {
    for (List<Digest> part : parts(files, Erasure.MAX_FILES)) {
      writer.accept(new Erasure(tasks.getFirst(), false, 0, List.of(), part, 0).ofAll(tasks));
    }
  }

  /**
   * The files in the earlier requests for some of these tasks, without those whose deletion was
   * ordered since: later work may have the same name, and such a file may be stored again.
   */
  Set<Digest> requestedFiles(Set<TaskId> tasks) {
    Set<Digest> files = new LinkedHashSet<>();
    Consumer<Erasure> fold =
        entry -> {
          if (entry.done()) {
            entry.files().forEach(files::remove);
          } else if (entry.tasks().stream().anyMatch(tasks::contains)) {
            files.addAll(entry.files());
          }
        };
    journal.forEach(Erasure.ENTITY, 1, row -> Erasure.of(row.envelope()).ifPresent(fold));
    return files;
  }

  /** Whether an entry names this id. */
  static boolean names(JournalReader journal, TaskId id) {
    AtomicBoolean found = new AtomicBoolean();
    journal.forEach(
        Erasure.ENTITY,
        1,
        row ->
            Erasure.of(row.envelope())
                .filter(entry -> entry.tasks().contains(id))
                .ifPresent(_ -> found.set(true)));
    return found.get();
  }

  private static void put(KeyValueStore store, Erasure erasure) {
    byte[] value = erasure.json().getBytes(StandardCharsets.UTF_8);
    long version = 0;
    while (store.put(Erasure.KEY, value, version)
        instanceof KeyValueStore.WriteResult.Conflict(long actual)) {
      version = actual;
    }
  }

  /** At least one part, which may be empty. */
  static <T> List<List<T>> parts(List<T> all, int size) {
    return all.isEmpty() ? List.of(all) : all.stream().gather(Gatherers.windowFixed(size)).toList();
  }
}
