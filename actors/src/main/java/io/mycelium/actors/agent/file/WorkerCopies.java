package io.mycelium.actors.agent.file;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

/**
 * The large files that workers have sent or fetched through this member. They are hints for
 * placement only: a worker may have deleted its copy, and no node can download it. Thread-safe.
 */
public final class WorkerCopies {
  /** The most copies that a member remembers; the latest are kept. */
  static final int MAX_KNOWN = 8_192;

  /** The most copies in one reply. */
  static final int MAX_TOLD = 256;

  private final SequencedSet<Copy> known = new LinkedHashSet<>();

  /** A worker probably has this file. */
  public record Copy(NodeId worker, Digest digest) {}

  /** Records that a worker has made a file, or begins to download it. */
  public synchronized void note(NodeId worker, Digest digest) {
    known.addLast(new Copy(worker, digest));
    if (known.size() > MAX_KNOWN) {
      known.removeFirst();
    }
  }

  /** The latest copies of these files. */
  List<Copy> of(Collection<Digest> digests) {
    if (digests.isEmpty()) {
      return List.of();
    }
    Set<Digest> sought = Set.copyOf(digests);
    synchronized (this) {
      return known.reversed().stream()
          .filter(copy -> sought.contains(copy.digest()))
          .limit(MAX_TOLD)
          .toList();
    }
  }
}
