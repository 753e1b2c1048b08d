package io.mycelium.distribution.release;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.MerkleTree;
import io.mycelium.distribution.PersistentMap;
import io.mycelium.distribution.trust.PublicKeySet;

/**
 * The statements of a log, in order. Immutable.
 *
 * @param entries the statements, by index
 * @param tree the tree over the first root key and the statements
 * @param taken the bytes that the statements take
 * @param lastIndex above the number of entries only in an excerpt
 * @param lastWithdrawal the index of the last statement that withdraws releases at once
 */
record History(
    PersistentMap<Long, LogEntry> entries,
    MerkleTree tree,
    LogUsage taken,
    long lastIndex,
    long lastWithdrawal,
    Summarized summarized) {
  static History beginningWith(PublicKeySet firstKey) {
    MerkleTree tree = MerkleTree.EMPTY.plus(firstKey.encoded());
    return new History(PersistentMap.empty(), tree, LogUsage.NOTHING, 0, 0, Summarized.NONE);
  }

  History plus(LogEntry entry) {
    ReleaseStatement said = entry.other().orElse(null);
    return new History(
        entries.with(entry.index(), entry),
        tree.plusHashed(entry.measure().leaf),
        taken.plus(entry),
        entry.index(),
        said != null && said.withdrawsReleases() ? entry.index() : lastWithdrawal,
        said instanceof ReleaseStatement.Summary summary
            ? new Summarized(entry.index(), summary.last())
            : summarized);
  }

  History skippedTo(long index) {
    return new History(entries, tree, taken, index, lastWithdrawal, summarized);
  }

  /** The digest of the outlines up to an index. */
  Digest outlinesUpTo(long index) {
    return Outlines.digest(entries.valuesFrom(1L, Math.toIntExact(index)));
  }

  TreeHead head() {
    return new TreeHead(lastIndex, tree.root());
  }
}
