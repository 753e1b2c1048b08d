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
 * Shows to somebody who has neither the fleet nor its log that a release is in it, and who said so:
 * the statements from the first root key to the release, each with its way to one tree head.
 *
 * <p>It shows that something was said, and can't show that something else was not. Whether a
 * release was yanked since, only the whole log says.
 *
 * @param firstKey the first root key, whose id names the fleet
 * @param head the log that they are in
 * @param parts in the order of the log
 */
public record ReleaseProof(PublicKeySet firstKey, TreeHead head, List<Part> parts) {
  /** The most statements of a proof. */
  public static final int MAX_PARTS = 4_096;

  /**
   * One statement.
   *
   * @param index its place
   * @param path leads from there to the head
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
            .filter(entry -> concerns(entry.statement(), component, version, publishers))
            .map(entry -> new Part(entry.index(), entry.signed(), log.pathFrom(entry.index())))
            .toList());
  }

  /** Who the root was, who may sign for the component, and what was said of the release. */
  private static boolean concerns(
      ReleaseStatement statement, ComponentId component, Version version, Set<KeyId> publishers) {
    return switch (statement) {
      case ReleaseStatement.Rotate rotate -> true;
      case ReleaseStatement.Delegate(var pattern, var key, int threshold) ->
          pattern.matches(component) && (publishers.add(key.id()) || threshold > 1);
      case ReleaseStatement.RevokeKey(var key, var reason) -> publishers.contains(key);
      case ReleaseStatement.Publish publish ->
          publish.component().equals(component) && publish.version().equals(version);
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
   * @param fleet the id of that key, from somebody who is trusted
   * @return the log of these statements alone: the release, its publishers, and the root with its
   *     witnesses; its indexes are not those of the whole log
   * @throws VerificationException if it proves nothing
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
   * Whether what a witness has signed covers all of this: its log is the beginning of the one here,
   * and the statements are in it.
   *
   * @param path the proof that the log goes on from there
   */
  public boolean isCoveredBy(TreeHead witnessed, List<Digest> path) {
    return !parts.isEmpty()
        && witnessed.lastIndex() >= parts.getLast().index()
        && MerkleProof.continues(
            witnessed.lastIndex() + 1, witnessed.root(), head.lastIndex() + 1, head.root(), path);
  }
}
