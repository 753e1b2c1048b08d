package io.mycelium.cli.task;

import io.mycelium.cli.output.ProgressLines;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.client.FileTransfers.Stored;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/** Uploads a job's files. If that takes long, it submits the job meanwhile, so that items run. */
final class JobUpload {
  /** An earlier submission would gain less than it costs to read the files once more. */
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private final ApiClient client;
  private final EachOptions.Items items;
  private final PrintWriter err;

  JobUpload(ApiClient client, EachOptions.Items items, PrintWriter err) {
    this.client = client;
    this.items = items;
    this.err = err;
  }

  /**
   * Returns the digests of the pages of items when all files are uploaded.
   *
   * @param submitEarly submits the job with these pages, although files are missing
   * @param waiting the notice for a job that was submitted in this way, if the upload ends early
   */
  List<String> run(Consumer<List<String>> submitEarly, Unfinished waiting) {
    return ProgressLines.during(
        err,
        "",
        status -> {
          FutureTask<List<Stored>> upload = new FutureTask<>(() -> items.upload(client, status));
          Thread uploading = Thread.startVirtualThread(upload);
          try {
            List<Stored> read =
                items.files().size() < 2 || uploading.join(PATIENCE) ? List.of() : identify(upload);
            List<String> pages = read.isEmpty() ? List.of() : submit(read, submitEarly);
            if (pages.isEmpty()) {
              return items.store(client, result(upload), status);
            }
            return waiting.during(
                err,
                () -> {
                  requireSame(read, result(upload));
                  return pages;
                });
          } catch (InterruptedException e) {
            throw interrupted(e);
          } finally {
            upload.cancel(true);
          }
        });
  }

  /** The digests of all files; none if the upload ends first. */
  private List<Stored> identify(Future<?> upload) {
    List<Stored> read =
        items.files().stream()
            .takeWhile(_ -> !upload.isDone())
            .map(file -> FileTransfers.identify(file, FileTransfers.Listener.NONE))
            .toList();
    return upload.isDone() ? List.of() : read;
  }

  /** The pages of the submitted job; none if the fleet has refused it. */
  private List<String> submit(List<Stored> read, Consumer<List<String>> submitEarly) {
    List<String> pages = items.store(client, read, _ -> {});
    try {
      submitEarly.accept(pages);
      return pages;
    } catch (UndecidedException e) {
      return pages;
    } catch (RefusedException e) {
      // A refusal that lasts comes again after the upload.
      return List.of();
    }
  }

  private void requireSame(List<Stored> read, List<Stored> uploaded) {
    for (int i = 0; i < read.size(); i++) {
      if (!read.get(i).equals(uploaded.get(i))) {
        throw new RefusedException(
            "%s has changed during the upload; cancel the job, and run it under a new name"
                .formatted(items.files().get(i)));
      }
    }
  }

  private static List<Stored> result(Future<List<Stored>> upload) {
    try {
      return upload.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static RefusedException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new RefusedException("the upload was interrupted", cause);
  }
}
