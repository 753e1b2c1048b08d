package io.mycelium.distribution.release;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.PersistentMap;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.TrustView;

/**
 * The keys and nodes that a log authorizes or revokes. Immutable.
 *
 * @param firstKey the first root key, whose id names the fleet
 * @param root the current root of trust
 * @param rotatedAt the log index of the current root; 0 for the first
 * @param delegations the log index and threshold of each delegation
 * @param trust which key may sign which names
 * @param revokedNodes the nodes that were revoked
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

  /** The id of the fleet, which is that of its first root key. */
  KeyId fleet() {
    return firstKey.id();
  }

  /** The public key with this id; refuses a key that has no authority to sign statements. */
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

  /** Without the names that were delegated to the first root key. */
  Authority withoutFirstKey() {
    PersistentMap<Delegation, Said> others = delegations;
    for (NamePattern pattern : trust.patternsOf(fleet())) {
      others = others.without(new Delegation(fleet(), pattern));
    }
    return new Authority(
        firstKey, root, rotatedAt, others, trust.withoutNames(fleet()), revokedNodes, appointment);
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

  /** The log index of a delegation, and how many keys must sign together. */
  record Said(long index, int threshold) {}

  /** A key and the names that it may sign, as a map key. */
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
