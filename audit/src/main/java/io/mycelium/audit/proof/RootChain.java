package io.mycelium.audit.proof;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.LogEntry;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.VerificationException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * The rotations of the root that a {@link Succession} carries. They prove the last root to a reader
 * who knows one of the roots.
 *
 * @param oldest the version of the root that it begins with; from 2 on, the first rotation only
 *     names that root
 */
public record RootChain(PublicKeySet firstKey, long oldest, List<byte[]> rotations) {
  /** One replacement asks a dozen times for the roots of the same chain. */
  private static final AtomicReference<Verified> LAST_VERIFIED =
      new AtomicReference<>(new Verified(List.of(), List.of()));

  private record Verified(List<Object> chain, List<RootOfTrust> roots) {}

  /** Copies the list. */
  public RootChain {
    rotations = List.copyOf(rotations);
  }

  /** The roots of a log from a version on. */
  public static RootChain of(ReleaseLog log, long oldest) {
    long from = Math.min(oldest, log.root().version());
    return new RootChain(
        log.firstKey(), from, rotationsFrom(log, from).map(each -> each.signed().cose()).toList());
  }

  /** The length of a log's rotations to the roots from a version on. */
  public static long bytesFrom(ReleaseLog log, long version) {
    return rotationsFrom(log, version).mapToLong(LogEntry::length).sum();
  }

  private static Stream<LogEntry> rotationsFrom(ReleaseLog log, long version) {
    return log.root().version() < Math.max(2, version)
        ? Stream.empty()
        : log.entriesFrom(1).stream()
            .filter(
                entry ->
                    entry.other().orElse(null)
                            instanceof ReleaseStatement.Rotate(RootOfTrust next, _)
                        && next.version() >= version);
  }

  /** The version of the last root. */
  public long newest() {
    return Math.max(1, oldest - 1) + rotations.size();
  }

  /** The newest roots whose rotations fit into so many bytes. */
  public RootChain shortenedTo(long maxBytes) {
    int kept = 0;
    long bytes = 0;
    for (byte[] rotation : rotations.reversed()) {
      bytes += rotation.length;
      if (bytes > maxBytes && kept > 0) {
        return new RootChain(
            firstKey,
            newest() - kept + 1,
            rotations.subList(rotations.size() - kept, rotations.size()));
      }
      kept++;
    }
    return this;
  }

  /**
   * The roots, the oldest first.
   *
   * @throws VerificationException if one does not follow from the one before
   */
  public List<RootOfTrust> roots() {
    List<Object> asked = List.of(firstKey, oldest, rotations.stream().map(Digest::of).toList());
    Verified last = LAST_VERIFIED.get();
    if (!last.chain().equals(asked)) {
      last = new Verified(asked, List.copyOf(verifiedRoots()));
      LAST_VERIFIED.set(last);
    }
    return last.roots();
  }

  private List<RootOfTrust> verifiedRoots() {
    ReleaseLog log = ReleaseLog.rootedIn(firstKey).under(oldestRoot());
    List<RootOfTrust> roots = new ArrayList<>(List.of(log.root()));
    for (byte[] rotation : rotations.subList(oldest == 1 ? 0 : 1, rotations.size())) {
      log = log.replayed(new SignedStatement(rotation));
      roots.add(log.root());
    }
    return roots;
  }

  private RootOfTrust oldestRoot() {
    if (oldest == 1) {
      return RootOfTrust.first(firstKey);
    }
    if (!rotations.isEmpty()
        && new SignedStatement(rotations.getFirst()).claim()
            instanceof ReleaseStatement.Rotate(RootOfTrust root, _)
        && root.version() == oldest) {
      return root;
    }
    throw new VerificationException(
        VerificationException.Reason.MALFORMED_ENVELOPE, "it lacks root " + oldest);
  }
}
