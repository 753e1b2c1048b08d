package io.mycelium.actors.agent.file;

import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs one job at a time for each file, on a thread of its own, so that callers share it and one
 * that stops waiting does not end it.
 */
public final class FileJobs {
  private final Map<StoredFile, CompletableFuture<Void>> running = new ConcurrentHashMap<>();

  /** Starts the job, or joins the one that runs for this file. */
  public Future<Void> start(StoredFile file, Runnable job) {
    CompletableFuture<Void> mine = new CompletableFuture<>();
    CompletableFuture<Void> other = running.putIfAbsent(file, mine);
    if (other != null) {
      return other;
    }
    var _ =
        CompletableFuture.runAsync(job, Thread::startVirtualThread)
            .whenComplete(
                (_, failure) -> {
                  running.remove(file);
                  var _ =
                      failure == null ? mine.complete(null) : mine.completeExceptionally(failure);
                });
    return mine;
  }

  /** Whether a job has ended within the time; throws its failure. */
  public static boolean await(Future<?> job, Duration limit) {
    try {
      job.get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof FileStoreException failure
          ? new FileStoreException(failure.reason(), String.valueOf(failure.getMessage()), failure)
          : FileStoreException.io("copy a file", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw FileStoreException.io("wait for a file", e);
    }
  }
}
