package io.mycelium.node.attempt;

import io.mycelium.actors.instance.FileWaits;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileStoreException;
import java.time.Duration;
import java.util.function.Consumer;

/** Repeats a step of an attempt while the file store is unavailable, and reports the reason. */
final class FileRetries {
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  private FileRetries() {}

  /** Blocks until the work succeeds, fails for another reason, or the thread is interrupted. */
  static void run(String step, Runnable work, Consumer<String> report) {
    download(step, _ -> work.run(), report);
  }

  /** The same for work that reports its bytes. */
  static void download(String step, Consumer<Progress> work, Consumer<String> report) {
    Progress bytes = (done, all) -> report.accept(step + ": " + inMib(done, all));
    for (long tries = 1; true; tries++) {
      try {
        work.accept(bytes);
        return;
      } catch (FileStoreException e) {
        if (e.reason() != FileStoreException.Reason.UNAVAILABLE
            || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        report.accept(FileWaits.message(step, tries, "waits, because " + e.getMessage()));
        long next = tries + 1;
        String before = "; the last try failed: " + e.getMessage();
        bytes =
            (done, all) -> report.accept(FileWaits.message(step, next, inMib(done, all) + before));
        Deadline.pauseUnlessInterrupted(RETRY_AFTER);
      }
    }
  }

  private static String inMib(long doneBytes, long allBytes) {
    return "%d of %d MiB".formatted(doneBytes >> 20, allBytes >> 20);
  }
}
