package io.mycelium.distribution.release;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.PersistentMap;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.TrustView;

/**
 * Who may say what. Immutable.
 *
 * @param firstKey the first root key, whose id names the fleet
 * @param root who decides now
 * @param rotatedAt where the root of now was said; 0 for the first
 * @param delegations where each delegation was first said
 * @param trust which key may sign which names
 * @param revokedNodes who takes no part any more
 * @param appointment the last witnesses that the root has named
 */
record Authority(
    PublicKeySet firstKey,
    RootOfTrust root,
    long rotatedAt,
    PersistentMap<Delegation, Said> delegations,
    TrustView trust,
    PersistentMap<NodeId, RevokedNode> revokedNodes,
    Appointment appointment) {
  static Authority of(PublicKeySet firstKey) {
    return new Authority(
        firstKey,
        RootOfTrust.first(firstKey),
        0,
        PersistentMap.empty(),
        TrustView.NOBODY,
        PersistentMap.empty(),
        Appointment.NONE);
  }

  /** What names the fleet. */
  KeyId fleet() {
    return firstKey.id();
  }

  /** The key of an id that may say anything; refuses one that may not. */
  PublicKeySet requireKey(KeyId id) {
    return root.key(id).orElseGet(() -> trust.requireKey(id));
  }

  Authority rotated(RootOfTrust next, long index) {
    return new Authority(firstKey, next, index, delegations, trust, revokedNodes, appointment);
  }

  Authority with(ReleaseStatement.Delegate said, long index) {
    return new Authority(
        firstKey,
        root,
        rotatedAt,
        delegations.with(Delegation.of(said), new Said(index, said.threshold())),
        trust.plus(said.pattern(), said.key(), said.threshold()),
        revokedNodes,
        appointment);
  }

  Authority without(KeyId key, long index) {
    return new Authority(
        firstKey,
        root,
        rotatedAt,
        delegations,
        trust.without(key, index),
        revokedNodes,
        appointment);
  }

  Authority without(RevokedNode node) {
    return new Authority(
        firstKey,
        root,
        rotatedAt,
        delegations,
        trust,
        revokedNodes.with(node.node(), node),
        appointment);
  }

  Authority appointing(Appointment next) {
    return new Authority(firstKey, root, rotatedAt, delegations, trust, revokedNodes, next);
  }

  /** Where a delegation was said, and how many must sign together. */
  record Said(long index, int threshold) {}

  /** Who may sign what, as a key of a map. */
  record Delegation(KeyId key, NamePattern pattern) implements Comparable<Delegation> {
    static Delegation of(ReleaseStatement.Delegate said) {
      return new Delegation(said.key().id(), said.pattern());
    }

    @Override
    public int compareTo(Delegation other) {
      int byKey = key.compareTo(other.key);
      return byKey != 0 ? byKey : pattern.compareTo(other.pattern);
    }
  }
}
