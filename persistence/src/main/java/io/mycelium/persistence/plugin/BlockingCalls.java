package io.mycelium.persistence.plugin;

import io.mycelium.persistence.Deadline;
import io.mycelium.persistence.Done;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalUnavailableException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/** Calls a store for callers that must not block: a few threads, a bounded queue, a time limit. */
final class BlockingCalls implements AutoCloseable {
  private final JournalSettings settings;
  private final ThreadPoolExecutor threads;
  private final ExecutionContext context;

  BlockingCalls(JournalSettings settings, ExecutionContext context) {
    this.context = context;
    this.settings = settings;
    this.threads =
        new ThreadPoolExecutor(
            settings.readers(),
            settings.readers(),
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(settings.maxWaiting()),
            Thread.ofPlatform().daemon().name("mycelium-journal-read-", 0).factory());
  }

  /** Runs the work; {@code what} names it in errors. */
  <T> CompletableFuture<T> submit(String what, Supplier<T> work) {
    Deadline<T> deadline = Deadline.of(what, settings);
    try {
      threads.execute(() -> deadline.run(work));
    } catch (RejectedExecutionException e) {
      deadline.fail(
          new JournalUnavailableException(
              "journal is overloaded: %s while %d reads wait, max-waiting is %d"
                  .formatted(what, threads.getQueue().size(), settings.maxWaiting()),
              e));
    }
    return deadline.result();
  }

  /** Runs work without a result, in the form that Pekko expects. */
  @SuppressWarnings("NullAway") // the one value of Void
  Future<Void> run(String what, Runnable work) {
    CompletableFuture<Done> done =
        submit(
            what,
            () -> {
              work.run();
              return Done.DONE;
            });
    return FutureConverters.asScala(done).map(_ -> null, context);
  }

  /**
   * Repeats a step while it returns true. Each has the time limit for itself, so that long work can
   * end, and none follows a failed one.
   */
  @SuppressWarnings("NullAway") // the one value of Void
  Future<Void> inSteps(String what, BooleanSupplier step) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    repeat(what, step, done);
    return FutureConverters.asScala(done).map(_ -> null, context);
  }

  private void repeat(String what, BooleanSupplier step, CompletableFuture<Done> done) {
    var _ =
        submit(what, step::getAsBoolean)
            .whenComplete(
                (hasMore, failure) -> {
                  if (failure != null) {
                    done.completeExceptionally(failure);
                  } else if (hasMore) {
                    repeat(what, step, done);
                  } else {
                    done.complete(Done.DONE);
                  }
                });
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
