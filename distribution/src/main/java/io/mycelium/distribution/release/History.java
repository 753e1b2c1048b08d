package io.mycelium.distribution.release;

import io.mycelium.distribution.MerkleTree;
import io.mycelium.distribution.PersistentMap;
import io.mycelium.distribution.trust.PublicKeySet;

/**
 * The statements of a log, in order. Immutable.
 *
 * @param entries the statements, by index
 * @param tree the tree over the first root key and the statements
 * @param taken the bytes that the statements take
 */
record History(PersistentMap<Long, LogEntry> entries, MerkleTree tree, LogUsage taken) {
  static History beginningWith(PublicKeySet firstKey) {
    return new History(
        PersistentMap.empty(), MerkleTree.EMPTY.plus(firstKey.encoded()), LogUsage.NOTHING);
  }

  History plus(LogState.Told told) {
    long index = lastIndex() + 1;
    return new History(
        entries.with(index, new LogEntry(index, told.signers(), told.statement(), told.signed())),
        tree.plus(told.signed().cose()),
        taken.plus(told));
  }

  long lastIndex() {
    return entries.size();
  }

  TreeHead head() {
    return new TreeHead(lastIndex(), tree.root());
  }
}
