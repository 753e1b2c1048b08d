package io.mycelium.node.erasure;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.task.TaskCipher;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.TaskId;
import java.util.Optional;

/** Makes real events of erasable tasks. */
public final class EncryptedSubmissions {
  private EncryptedSubmissions() {}

  /** The first event of a task with this key. */
  public static TaskEvent of(TaskId task, NetworkTask body, Cause cause, byte[] key) {
    return TaskCipher.of(key, body.work()).submitted(task, body, cause);
  }

  /** The success of its first attempt. */
  public static TaskEvent success(NetworkTask body, byte[] key, byte[] result) {
    return TaskCipher.encrypted(
        new TaskEvent.Succeeded(1, result, null), Optional.of(TaskCipher.of(key, body.work())));
  }
}
