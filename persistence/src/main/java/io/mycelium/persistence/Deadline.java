package io.mycelium.persistence;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** A result with a time limit. A timeout fails it with the name of the operation and the limit. */
public final class Deadline<T> {
  private final String what;
  private final JournalSettings settings;
  private final CompletableFuture<T> work = new CompletableFuture<>();
  private final CompletableFuture<T> result = new CompletableFuture<>();

  private Deadline(String what, JournalSettings settings) {
    this.what = what;
    this.settings = settings;
  }

  public static <T> Deadline<T> of(String what, JournalSettings settings) {
    Deadline<T> deadline = new Deadline<>(what, settings);
    var _ =
        deadline
            .work
            .orTimeout(settings.timeout().toMillis(), TimeUnit.MILLISECONDS)
            .whenComplete(
                (value, failure) -> {
                  if (failure == null) {
                    deadline.result.complete(value);
                  } else {
                    deadline.result.completeExceptionally(deadline.named(failure));
                  }
                });
    return deadline;
  }

  public CompletableFuture<T> result() {
    return result;
  }

  /** Whether the caller has stopped waiting; it may do so early by completing the result. */
  public boolean isOver() {
    return work.isDone() || result.isDone();
  }

  public void succeed(T value) {
    work.complete(value);
  }

  public void fail(Throwable failure) {
    work.completeExceptionally(failure);
  }

  public void run(Supplier<T> attempt) {
    if (isOver()) {
      return;
    }
    try {
      succeed(attempt.get());
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private Throwable named(Throwable failure) {
    return switch (failure) {
      case TimeoutException timeout ->
          new JournalUnavailableException(
              "journal took longer than mycelium.journal.timeout=%s to %s"
                  .formatted(settings.timeout(), what),
              timeout);
      default -> failure;
    };
  }
}
