package io.mycelium.node.api.entity;

import io.mycelium.actors.job.JobActor;
import io.mycelium.audit.retention.Retained;
import io.mycelium.persistence.JournalReader;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/**
 * One list of open entities for the wakers of a member. It covers the types that they have asked
 * for. Tasks and jobs are listed apart: on Cassandra each listing of them passes the tombstones of
 * the finished ones, and can fail for that. Thread-safe.
 */
public final class OpenEntities {
  /** Shorter than the period of any waker, so that none gets the same list twice. */
  static final Duration MAX_AGE = Duration.ofMillis(4_500);

  private final JournalReader journal;
  private final LongSupplier nanos;
  private final SortedSet<String> prefixes = new TreeSet<>();
  private List<String> ids = List.of();
  private int listedTypes;
  private long listedNanos;

  /** Lists nothing yet; {@code nanos} is a monotonic clock. */
  public OpenEntities(JournalReader journal, LongSupplier nanos) {
    this.journal = journal;
    this.nanos = nanos;
  }

  /** The names of a type's open entities, as of a few seconds ago at most. Blocks. */
  public List<String> of(EntityTypeKey<?> type) {
    String prefix = Retained.prefixOf(type);
    List<String> listed =
        type.name().equals(JobActor.KEY.name())
            ? journal.allOpenIds(new TreeSet<>(List.of(prefix)))
            : shared(prefix);
    return listed.stream()
        .filter(id -> id.startsWith(prefix))
        .map(id -> id.substring(prefix.length()))
        .toList();
  }

  private synchronized List<String> shared(String prefix) {
    prefixes.add(prefix);
    long now = nanos.getAsLong();
    if (listedTypes < prefixes.size() || now - listedNanos >= MAX_AGE.toNanos()) {
      ids = journal.allOpenIds(prefixes);
      listedTypes = prefixes.size();
      listedNanos = now;
    }
    return ids;
  }
}
