package io.mycelium.node.attempt;

import io.mycelium.actors.task.KeptFiles;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.file.FileClaims;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.node.log.LogFolder;

/** Stores the standard outputs of attempts without a result, and has their tasks record them. */
public record LateStdouts(LogFolder logs, AttemptStore store, LateLogs.Tasks tasks)
    implements Runnable {
  @Override
  public void run() {
    try {
      logs.stdouts()
          .handOver(
              (attempt, file) ->
                  tasks.keep(
                      attempt,
                      store.keep(
                          FileClaims.LATE + attempt.task(),
                          KeptFiles.STDOUT,
                          file,
                          digest -> logs.digests().add(attempt, digest))));
    } catch (FileStoreException e) {
      Deadline.pauseUnlessInterrupted(LateLogs.RETRY_AFTER);
      throw e;
    }
  }
}
