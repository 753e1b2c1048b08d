package io.mycelium.pipelines;

import io.mycelium.api.FileLists;
import io.mycelium.api.FileLists.Entry;
import io.mycelium.api.Steps;
import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskId;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BiFunction;
import java.util.function.LongFunction;

/** The port of one run, whose calls are repeated while the fleet does not answer. */
record Fleet(Steps steps, TaskContext task) {
  static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  /** Calls the port with the run's id; throws {@link CancellationException} once it must stop. */
  <T> T ask(BiFunction<Steps, TaskId, T> call) {
    return ask(_ -> "", call);
  }

  /** The same for a call that reads or writes a file. The node lists such waits by this message. */
  private <T> T askForFile(BiFunction<Steps, TaskId, T> call) {
    return ask(tries -> "accessing a stored file (try " + tries + "): ", call);
  }

  private <T> T ask(LongFunction<String> prefix, BiFunction<Steps, TaskId, T> call) {
    for (long tries = 1; ; tries++) {
      if (task.cancelled()) {
        throw new CancellationException("the run was told to stop");
      }
      try {
        T answer = call.apply(steps, task.task());
        if (tries > 1) {
          task.progress(0, "");
        }
        return answer;
      } catch (UncheckedIOException e) {
        task.progress(0, prefix.apply(tries) + "waits, because " + e.getMessage());
        pause();
      }
    }
  }

  /** Waits before another try. */
  void pause() {
    try {
      var _ = task.awaitCancelled(RETRY_AFTER);
    } catch (InterruptedException e) {
      throw new CancellationException("the run was told to stop");
    }
  }

  /** The files, with the content of each list in its place. */
  List<Entry> expand(List<Entry> packed) {
    return FileLists.expand(packed, list -> askForFile((port, run) -> port.read(run, list)));
  }

  /** The content of a file that fits into memory. */
  byte[] content(Entry file) {
    ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.sizeBytes()));
    while (content.hasRemaining()) {
      byte[] part = askForFile((port, run) -> port.content(run, file, content.position()));
      content.put(part);
    }
    return content.array();
  }

  /** The files if they are at most {@code room}, and else lists of them. */
  List<Entry> pack(List<Entry> files, int room) {
    return FileLists.pack(files, room, list -> askForFile((port, run) -> port.write(run, list)));
  }
}
