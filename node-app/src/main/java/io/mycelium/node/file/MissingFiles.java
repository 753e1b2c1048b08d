package io.mycelium.node.file;

import io.mycelium.actors.agent.file.FilePeers;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileStoreException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The files that open work or a schedule needs, and that no running member has. A search reads all
 * open tasks, so a slow one goes on in the background and is repeated less often. Thread-safe.
 */
public final class MissingFiles {
  /** The pause after a search, as a multiple of its duration. */
  private static final int REST_FACTOR = 20;

  private static final Duration MAX_REST = Duration.ofMinutes(5);
  private static final Duration WAIT = Duration.ofSeconds(1);

  private record Result(List<Digest> missing, long dueNanos) {}

  private final Supplier<Optional<Set<Digest>>> needed;
  private final Function<Collection<Digest>, FilePeers.Absent> withoutCopy;
  private final Executor blocking;
  private final LongSupplier nanos;
  private @Nullable CompletableFuture<Result> search;
  private @Nullable Result last;

  MissingFiles(
      Supplier<Optional<Set<Digest>>> needed,
      Function<Collection<Digest>, FilePeers.Absent> withoutCopy,
      Executor blocking,
      LongSupplier nanos) {
    this.needed = needed;
    this.withoutCopy = withoutCopy;
    this.blocking = blocking;
    this.nanos = nanos;
  }

  /** The files that the last search missed and that are still missing. Blocks; fails if unknown. */
  public synchronized FilePeers.Absent current() {
    if (search == null
        || search.isCompletedExceptionally()
        || (search.isDone() && nanos.getAsLong() - search.join().dueNanos() >= 0)) {
      if (search != null) {
        last = search.isCompletedExceptionally() ? null : search.join();
      }
      search = CompletableFuture.supplyAsync(this::search, blocking);
    }
    Result result =
        last == null
            ? search.join()
            : search.copy().completeOnTimeout(last, WAIT.toMillis(), TimeUnit.MILLISECONDS).join();
    return withoutCopy.apply(result.missing());
  }

  private Result search() {
    long start = nanos.getAsLong();
    Set<Digest> digests =
        needed
            .get()
            .orElseThrow(
                () ->
                    new FileStoreException(
                        FileStoreException.Reason.UNAVAILABLE,
                        "the files of open work can't be listed"));
    long restNanos = Math.min(REST_FACTOR * (nanos.getAsLong() - start), MAX_REST.toNanos());
    return new Result(withoutCopy.apply(digests).files(), nanos.getAsLong() + restNanos);
  }
}
