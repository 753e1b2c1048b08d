package io.mycelium.node.erasure;

import io.mycelium.actors.task.TaskCipher;
import io.mycelium.actors.task.TaskKeys;
import io.mycelium.api.TaskId;
import io.mycelium.machine.journal.RecordCopies;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.SharedRecords;
import io.mycelium.persistence.plugin.SystemStore;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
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
    return Optional.of(records.get(RecordCopies.kindOfKey(task), task.value()))
        .filter(text -> !text.isEmpty())
        .map(Base64.getDecoder()::decode);
  }

  @Override
  public CompletionStage<Optional<byte[]>> find(TaskId task, boolean orCreate) {
    return CompletableFuture.supplyAsync(
        () -> orCreate ? Optional.of(created(task)) : read(task), blocking);
  }

  private byte[] created(TaskId task) {
    byte[] key = new byte[TaskCipher.KEY_BYTES];
    random.nextBytes(key);
    return swap(task, Optional.empty(), Optional.of(key)) ? key : read(task).orElseThrow();
  }

  @Override
  public CompletionStage<?> destroy(TaskId task) {
    return CompletableFuture.runAsync(
        () -> {
          // Also for a missing key, whose deletion may have been interrupted.
          if (!swap(task, read(task), Optional.empty())) {
            throw new IllegalStateException("the key of task %s has changed".formatted(task));
          }
        },
        blocking);
  }

  private boolean swap(TaskId task, Optional<byte[]> expected, Optional<byte[]> next) {
    Base64.Encoder base64 = Base64.getEncoder();
    return records.swap(
        RecordCopies.kindOfKey(task),
        task.value(),
        expected.map(base64::encodeToString).orElse(""),
        next.map(base64::encodeToString).orElse(""));
  }
}
