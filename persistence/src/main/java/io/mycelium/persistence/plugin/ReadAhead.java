package io.mycelium.persistence.plugin;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.jspecify.annotations.Nullable;

/**
 * Prefetches the number of an entity's last event while the entity waits for its turn to recover.
 * Like a read at recovery, the prefetch may miss the last write of a predecessor; the entity's
 * first write then fails, and it recovers again.
 */
public final class ReadAhead implements Extension {
  /** The most prefetched results; beyond that all are dropped, and read again on demand. */
  static final int MAX_KEPT = 1_024;

  private static final Id ID = new Id();

  private final Map<String, CompletableFuture<Long>> begun = new ConcurrentHashMap<>();
  private volatile @Nullable Function<String, CompletableFuture<Long>> journal;

  /** The instance of an actor system. */
  public static ReadAhead of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /** Starts the read for an entity that is about to recover; does nothing before {@link #serve}. */
  public void expect(String persistenceId) {
    Function<String, CompletableFuture<Long>> reads = journal;
    if (reads == null) {
      return;
    }
    if (begun.size() >= MAX_KEPT) {
      begun.clear();
    }
    begun.put(persistenceId, reads.apply(persistenceId));
  }

  /** Sets the function that does the reads from now on. */
  void serve(Function<String, CompletableFuture<Long>> reads) {
    journal = reads;
  }

  /** Takes the entity's prefetched result; reads now if there is none, or if it has failed. */
  CompletableFuture<Long> take(
      String persistenceId, Function<String, CompletableFuture<Long>> reads) {
    CompletableFuture<Long> ahead = begun.remove(persistenceId);
    return ahead == null || ahead.isCompletedExceptionally() ? reads.apply(persistenceId) : ahead;
  }

  private static final class Id extends AbstractExtensionId<ReadAhead> {
    @Override
    public ReadAhead createExtension(ExtendedActorSystem system) {
      return new ReadAhead();
    }
  }
}
