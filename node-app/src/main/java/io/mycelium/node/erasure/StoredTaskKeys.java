package io.mycelium.node.erasure;

import io.mycelium.actors.task.TaskCipher;
import io.mycelium.actors.task.TaskKeys;
import io.mycelium.api.TaskId;
import io.mycelium.machine.journal.RecordCopies;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.SharedRecords;
import io.mycelium.persistence.plugin.SystemStore;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The keys of erasable tasks, among the shared records of the journal's store. */
public record StoredTaskKeys(SharedRecords records, Executor blocking, SecureRandom random)
    implements TaskKeys {
  /** The keys in the store of a member. */
  public static StoredTaskKeys of(NodeContext context) {
    return new StoredTaskKeys(
        SystemStore.of(context.system()).records(), context.blocking(), new SecureRandom());
  }

  /** The key of a task. Blocks. */
  public Optional<byte[]> read(TaskId task) {
    return decoded(records.get(RecordCopies.kindOfKey(task), nameOf(task)));
  }

  private static Optional<byte[]> decoded(String text) {
    return Optional.of(text).filter(is -> !is.isEmpty()).map(Base64.getDecoder()::decode);
  }

  private String nameOf(TaskId task) {
    String other = records.get(RecordCopies.kindOfKey(task), KeyRecords.RENAMED + task);
    return other.isEmpty() ? task.value() : other;
  }

  @Override
  public CompletionStage<Optional<byte[]>> find(TaskId task, boolean orCreate) {
    return CompletableFuture.supplyAsync(
        () -> orCreate ? Optional.of(created(task)) : read(task), blocking);
  }

  /** Sealing frees the id of an erased task, while a store may still refuse its key's name. */
  private byte[] created(TaskId task) {
    byte[] key = new byte[TaskCipher.KEY_BYTES];
    random.nextBytes(key);
    String kind = RecordCopies.kindOfKey(task);
    while (true) {
      String name = nameOf(task);
      if (records.swap(kind, name, "", Base64.getEncoder().encodeToString(key))) {
        return key;
      }
      Optional<byte[]> earlier = decoded(records.get(kind, name));
      if (earlier.isPresent()) {
        return earlier.get();
      }
      String note = KeyRecords.RENAMED + task;
      var _ =
          records.swap(
              kind, note, name.equals(task.value()) ? "" : name, note + " " + UUID.randomUUID());
    }
  }

  @Override
  public CompletionStage<?> destroy(TaskId task) {
    return CompletableFuture.runAsync(
        () -> {
          String kind = RecordCopies.kindOfKey(task);
          String name = nameOf(task);
          // Also for a missing key, whose deletion may have been interrupted.
          if (!records.swap(kind, name, records.get(kind, name), "")) {
            throw new IllegalStateException("the key of task %s has changed".formatted(task));
          }
        },
        blocking);
  }
}
