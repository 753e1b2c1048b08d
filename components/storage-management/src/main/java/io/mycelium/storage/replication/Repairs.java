package io.mycelium.storage.replication;

import io.mycelium.api.NodeId;
import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.replication.Nbd.Request;
import io.mycelium.storage.volume.Checksums;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.Damage;
import io.mycelium.storage.volume.Sizes;
import io.mycelium.storage.volume.VolumeRecord;
import java.io.IOException;
import java.time.Instant;
import java.util.BitSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Repairs the damaged pages of a primary's copies from each other, and remembers the outcome. The
 * caller holds the range of each call, which is of whole pages and at most 1 MiB unless it reads.
 */
final class Repairs {
  private static final int PAGE = Checksums.PAGE_BYTES;

  /** Limits the heap for the offsets of lost pages. */
  private static final int MAX_LOST = 16_384;

  private final Primary primary;
  private final NodeId self;
  private final Disk local;
  private final Damage before;

  /** Whether a node has room for checksums; absent if its version has none. */
  private final Map<NodeId, Boolean> checksums = new ConcurrentHashMap<>();

  private final NavigableSet<Long> lost = new TreeSet<>();
  private boolean hasOverflowed;
  private boolean hasEverOverflowed;
  private boolean isScrubbed;
  private long repairs;
  private NodeId lastRepaired;

  Repairs(Primary primary, VolumeRecord volume, Disk local) {
    this.primary = primary;
    this.self = volume.copies().primary();
    this.local = local;
    this.before = volume.copies().damage();
    this.lastRepaired = self;
    checksums.put(self, local.hasChecksums());
  }

  /** Notes what a node says of its checksums; empty if its version has none. */
  void learn(NodeId node, Optional<Boolean> hasChecksums) {
    checksums.compute(node, (_, _) -> hasChecksums.orElse(null));
  }

  Disk diskOf(NodeId node, Link link) {
    return new Disk.Remote(link, checksums.getOrDefault(node, false));
  }

  /** Reads the local copy, and repairs it first if it is damaged. */
  Reply read(long offset, long length) throws IOException, InterruptedException {
    Reply reply = local.readChecked(offset, length);
    if (reply.error() != Nbd.DAMAGED) {
      return reply;
    }
    long end = Math.ceilDiv(offset + length, PAGE) * PAGE;
    for (long at = offset - offset % PAGE; at < end; at += Sizes.MIB) {
      var _ = mendLocal(at, (int) Math.min(Sizes.MIB, end - at), Optional.empty());
    }
    return local.readChecked(offset, length);
  }

  /** Repairs all current copies, and returns the local pages that stay damaged. */
  BitSet mendAll(long offset, int length) throws IOException, InterruptedException {
    BitSet left = mendLocal(offset, length, Optional.empty());
    for (var copy : primary.currentLinks().entrySet()) {
      NodeId node = copy.getKey();
      Disk disk = diskOf(node, copy.getValue());
      BitSet damaged = new BitSet();
      Reply reply = check(node, disk, offset, length, damaged);
      if (reply.error() == 0) {
        damaged.andNot(left);
        reply = new Transfer(local, local.hasChecksums(), disk, node).run(offset, damaged);
      }
      if (reply.error() != 0 && reply.error() != Reply.LOST) {
        primary.markStale(node, reply.problem());
      }
    }
    return left;
  }

  /**
   * Repairs the local copy, and returns the pages that stay damaged.
   *
   * @param outdated a copy that is being rebuilt, and may have pages that have not changed since
   */
  BitSet mendLocal(long offset, int length, Optional<Disk> outdated)
      throws IOException, InterruptedException {
    BitSet damaged = new BitSet();
    requireLocal(check(self, local, offset, length, damaged));
    for (var copy : primary.currentLinks().entrySet()) {
      Disk disk = diskOf(copy.getKey(), copy.getValue());
      requireLocal(new Transfer(disk, disk.hasChecksums(), local, self).run(offset, damaged));
    }
    if (outdated.isPresent()) {
      requireLocal(new Transfer(outdated.get(), false, local, self).run(offset, damaged));
    }
    remember(offset, length, damaged);
    return damaged;
  }

  private Reply check(NodeId node, Disk disk, long offset, int length, BitSet damaged)
      throws InterruptedException {
    if (!disk.hasChecksums()) {
      return Reply.of(0);
    }
    Reply reply = disk.execute(Request.of(Nbd.CHECK, 0, offset, length));
    if (reply.error() == 0) {
      Findings findings = Findings.of(reply.payload());
      damaged.or(findings.damaged());
      count(node, findings.restored());
    }
    return reply;
  }

  private void requireLocal(Reply reply) throws IOException, InterruptedException {
    if (reply.error() != 0) {
      throw new IOException(
          primary.failedLocally(reply, primary.currentLinks().keySet()).problem());
    }
  }

  /** Copies pages. Those of a source that is not trusted must match the target's checksums. */
  private final class Transfer {
    private final Disk source;
    private final int flags;
    private final Disk target;
    private final NodeId node;

    Transfer(Disk source, boolean isTrusted, Disk target, NodeId node) {
      this.source = source;
      this.flags = isTrusted ? 0 : Nbd.IF_EXPECTED;
      this.target = target;
      this.node = node;
    }

    /** Clears the pages that it repairs, and returns the target's error if it has one. */
    Reply run(long offset, BitSet damaged) throws InterruptedException {
      Reply reply = Reply.of(0);
      for (int first = damaged.nextSetBit(0); first >= 0 && reply.error() == 0; ) {
        int end = damaged.nextClearBit(first);
        reply = copy(offset, first, end, damaged);
        first = damaged.nextSetBit(end);
      }
      return reply;
    }

    private Reply copy(long offset, int first, int end, BitSet damaged)
        throws InterruptedException {
      long at = offset + (long) first * PAGE;
      int length = (end - first) * PAGE;
      Reply good = source.readChecked(at, length);
      Reply reply =
          good.error() == 0
              ? target.execute(new Request(Nbd.WRITE, flags, at, length, good.payload()))
              : Reply.of(Nbd.DAMAGED);
      if (reply.error() == 0) {
        damaged.clear(first, end);
        count(node, end - first);
      }
      if (reply.error() != Nbd.DAMAGED || end - first == 1) {
        return reply.error() == Nbd.DAMAGED ? Reply.of(0) : reply;
      }
      int middle = (first + end) / 2;
      reply = copy(offset, first, middle, damaged);
      return reply.error() == 0 ? copy(offset, middle, end, damaged) : reply;
    }
  }

  private synchronized void count(NodeId node, int count) {
    repairs += count;
    lastRepaired = count > 0 ? node : lastRepaired;
  }

  private synchronized void remember(long offset, int length, BitSet damaged) {
    written(offset, length);
    if (lost.size() + damaged.cardinality() > MAX_LOST) {
      hasOverflowed = true;
      hasEverOverflowed = true;
      isScrubbed = false;
    } else {
      damaged.stream().forEach(page -> lost.add(offset + (long) page * PAGE));
    }
  }

  /** Forgets the lost pages that a write has replaced whole. */
  synchronized void written(long offset, long length) {
    if (length >= PAGE) {
      lost.subSet(offset, true, offset + length - PAGE, true).clear();
    }
  }

  synchronized boolean hasLost() {
    return !lost.isEmpty();
  }

  synchronized void beginScrub() {
    hasOverflowed = false;
  }

  synchronized void endScrub() {
    isScrubbed = !hasOverflowed;
  }

  /** The findings that a record should have; it changes nothing that is there already. */
  synchronized Damage reportedIn(Copies copies, Instant now) {
    Damage damage = copies.damage();
    if (!lost.isEmpty()) {
      damage = damage.losing(lost.size(), isScrubbed, lost.first());
    } else if (isScrubbed || (before.lost().isEmpty() && !hasEverOverflowed)) {
      damage = damage.withLost("");
    }
    if (repairs > 0 && damage.repairs() != before.repairs() + repairs) {
      damage = damage.repairing(before.repairs() + repairs, lastRepaired, now);
    }
    return damage.withUnchecked(
        copies.nodes().stream()
            .filter(node -> !checksums.getOrDefault(node, true))
            .map("the copy on %s has no room for checksums"::formatted)
            .findFirst()
            .orElse(""));
  }
}
