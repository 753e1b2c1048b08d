package io.mycelium.distribution.release;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.MerkleProof;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.distribution.trust.VerificationException.Reason;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Proves to a verifier without the fleet or its log that a release is in the log, and who signed
 * it: the statements from the first root key to the release, each with its inclusion proof for one
 * tree head.
 *
 * <p>The proof can't show that a statement is absent. Only the whole log tells whether the release
 * was yanked since.
 *
 * @param firstKey the first root key, whose id names the fleet
 * @param head the tree head of the log that has the statements
 * @param parts in the order of the log
 */
public record ReleaseProof(PublicKeySet firstKey, TreeHead head, List<Part> parts) {
  /** The most statements of a proof. */
  public static final int MAX_PARTS = 4_096;

  /**
   * One statement.
   *
   * @param index its index in the log
   * @param path its inclusion proof for the tree head
   */
  public record Part(long index, SignedStatement signed, List<Digest> path) {
    /** Copies the path. */
    public Part {
      path = List.copyOf(path);
    }
  }

  /** Refuses more parts than a proof can need. */
  public ReleaseProof {
    parts = List.copyOf(parts);
    if (parts.size() > MAX_PARTS) {
      throw new IllegalArgumentException(
          "%d statements; a proof has at most %d".formatted(parts.size(), MAX_PARTS));
    }
  }

  /** The proof of a release that the log has. */
  public static ReleaseProof of(ReleaseLog log, ComponentId component, Version version) {
    if (log.release(component, version).isEmpty()) {
      throw new IllegalArgumentException(
          "%s %s was never published here".formatted(component, version));
    }
    Set<KeyId> publishers = new HashSet<>();
    return new ReleaseProof(
        log.firstKey(),
        log.head(),
        log.entriesFrom(1).stream()
            .filter(entry -> concerns(entry, component, version, publishers, log.firstKey().id()))
            .map(entry -> new Part(entry.index(), entry.signed(), log.pathFrom(entry.index())))
            .toList());
  }

  /** Whether a statement concerns the root, the component's publishers, or the release. */
  private static boolean concerns(
      LogEntry entry, ComponentId component, Version version, Set<KeyId> publishers, KeyId first) {
    Publication published = entry.publication().orElse(null);
    if (published != null) {
      return published.component().equals(component)
          && (published.version().equals(version) || version.equals(published.replaces()));
    }
    return switch (entry.statement()) {
      case ReleaseStatement.Rotate rotate -> true;
      case ReleaseStatement.Delegate(var pattern, var key, int threshold) ->
          // A rotation may have ended an earlier delegation of the first key.
          pattern.matches(component)
              && (publishers.add(key.id()) || threshold > 1 || key.id().equals(first));
      case ReleaseStatement.RevokeKey(var key, var reason) -> publishers.contains(key);
      case ReleaseStatement.Publish _, ReleaseStatement.Summary _ -> false;
      case ReleaseStatement.Yank yank ->
          yank.component().equals(component) && yank.version().equals(version);
      case ReleaseStatement.Revoke revoke ->
          revoke.component().equals(component) && revoke.version().equals(version);
      case ReleaseStatement.RevokeNode revoke -> false;
      case ReleaseStatement.AppointWitnesses appoint -> false;
      case ReleaseStatement.Bound bound -> false;
    };
  }

  /**
   * Checks everything, from the first root key on.
   *
   * @param fleet the id of that key, from a trusted source
   * @return the log of these statements alone: the release, its publishers, and the root with its
   *     witnesses; its indexes are not those of the whole log
   * @throws VerificationException if the proof is invalid
   */
  public ReleaseLog verify(KeyId fleet) {
    long before = 0;
    for (Part part : parts) {
      if (part.index() <= before
          || !MerkleProof.includes(
              part.signed().cose(), part.index(), head.lastIndex() + 1, head.root(), part.path())) {
        throw new VerificationException(
            Reason.WRONG_ROOT,
            "statement %d is not proven to be in the log with head %s"
                .formatted(part.index(), head.root()));
      }
      before = part.index();
    }
    return ReleaseLog.replay(fleet, firstKey, parts.stream().map(Part::signed).toList());
  }

  /**
   * Whether a witness's tree head covers this proof: the witnessed log is a prefix of the proof's
   * log, and contains all its statements.
   *
   * @param path the consistency proof from the witnessed head
   */
  public boolean isCoveredBy(TreeHead witnessed, List<Digest> path) {
    return !parts.isEmpty()
        && witnessed.lastIndex() >= parts.getLast().index()
        && MerkleProof.continues(
            witnessed.lastIndex() + 1, witnessed.root(), head.lastIndex() + 1, head.root(), path);
  }
}
