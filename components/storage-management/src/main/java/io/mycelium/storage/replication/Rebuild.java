package io.mycelium.storage.replication;

import io.mycelium.api.Registration;
import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.replication.Nbd.Request;
import io.mycelium.storage.volume.Checksums;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Makes a copy equal to the primary's while both are written. It compares blocks of 1 MiB, narrows
 * the differences down to 4 KiB, and copies those. A page that differs for no known reason is kept
 * first, since the primary's may have been damaged before it had a checksum. The primary's pages
 * are checked and repaired before they are compared; one that stays damaged is copied as damaged.
 *
 * <p>The comparison needs no lock. The link already gets every write, so a byte either becomes
 * equal by a write, or does not change while it is compared.
 */
final class Rebuild {
  static final int PAGE_BYTES = Checksums.PAGE_BYTES;

  /** Stores blocks by their offsets before they are replaced. */
  interface Keeper {
    void keep(Map<Long, byte[]> blocks) throws IOException, InterruptedException;
  }

  /** Repairs a range that the caller holds, and returns the local pages that stay damaged. */
  interface Mender {
    BitSet mend(long offset, int length) throws IOException, InterruptedException;
  }

  /** Learns how far a pass has come, and may hold it up or end it. */
  interface Progress {
    void at(long offset) throws IOException, InterruptedException;
  }

  /** The writes that the copy has missed, the store for its other differing pages, and repairs. */
  record Safeguard(MissedWrites missed, Keeper keeper, Mender mender) {}

  private final Digests local;
  private final ByteChannel remote;
  private final Link link;
  private final RangeLock ranges;
  private long movedBytes;

  Rebuild(Digests local, ByteChannel remote, Link link, RangeLock ranges) {
    this.local = local;
    this.remote = remote;
    this.link = link;
    this.ranges = ranges;
  }

  /** Returns the bytes that it has moved in both directions, with digests and headers. */
  long run(long sizeBytes, Safeguard safeguard, Progress progress)
      throws IOException, InterruptedException {
    int block = Digests.MAX_BLOCK_BYTES;
    for (long offset = 0; offset < sizeBytes; offset += (long) block * Digests.FAN_OUT) {
      if (!link.isOpen()) {
        throw new IOException(link.whyClosed());
      }
      int count = (int) Math.min(Digests.FAN_OUT, (sizeBytes - offset) / block);
      // Damage can also make two pages equal, as when it leaves zeroes.
      for (long at = offset; at < offset + (long) count * block; at += block) {
        try (Registration _ = ranges.lock(at, block)) {
          var _ = copyLost(at, block, safeguard);
        }
      }
      compare(offset, block, count, safeguard);
      progress.at(offset);
    }
    send(Request.of(Nbd.FLUSH, 0, 0, 0));
    return movedBytes;
  }

  /**
   * Finds the blocks of 1 MiB that differ although no checksum tells which is damaged.
   *
   * @return their number, and the offset of the first
   */
  LongSummaryStatistics differences(long sizeBytes, Mender mender, Progress progress)
      throws IOException, InterruptedException {
    LongSummaryStatistics found = new LongSummaryStatistics();
    int block = Digests.MAX_BLOCK_BYTES;
    for (long offset = 0; offset < sizeBytes; offset += (long) block * Digests.FAN_OUT) {
      int count = (int) Math.min(Digests.FAN_OUT, (sizeBytes - offset) / block);
      if (differs(offset, count)) {
        for (long at = offset; at < offset + (long) count * block; at += block) {
          // A write under way may have reached only one of the copies.
          try (Registration _ = ranges.lock(at, block)) {
            if (differs(at, 1) && mender.mend(at, block).isEmpty() && differs(at, 1)) {
              found.accept(at);
            }
          }
        }
      }
      if (!link.isOpen()) {
        throw new IOException(link.whyClosed());
      }
      progress.at(offset);
    }
    return found;
  }

  private boolean differs(long offset, int count) throws IOException {
    Wire.write(remote, Digests.question(offset, Digests.MAX_BLOCK_BYTES, count));
    byte[] ours = local.of(offset, Digests.MAX_BLOCK_BYTES, count);
    return !Arrays.equals(ours, Wire.bytes(remote, ours.length));
  }

  private void compare(long offset, int blockBytes, int count, Safeguard safeguard)
      throws IOException, InterruptedException {
    Wire.write(remote, Digests.question(offset, blockBytes, count));
    byte[] ours = local.of(offset, blockBytes, count);
    byte[] theirs = Wire.bytes(remote, ours.length);
    movedBytes += Digests.QUESTION_BYTES + theirs.length;
    BitSet pages = new BitSet();
    for (int index = 0; index < count; index++) {
      int from = index * Digests.BYTES;
      int to = from + Digests.BYTES;
      long start = offset + (long) index * blockBytes;
      if (Arrays.equals(ours, from, to, theirs, from, to)) {
        continue;
      }
      if (blockBytes == PAGE_BYTES) {
        pages.set(index);
      } else if (Digests.isZero(theirs, from, Digests.BYTES)) {
        copy(start, blockBytes, true, safeguard);
      } else if (Digests.isZero(ours, from, Digests.BYTES)) {
        copy(start, blockBytes, false, safeguard);
      } else {
        compare(start, blockBytes / Digests.FAN_OUT, Digests.FAN_OUT, safeguard);
      }
    }
    for (int first = pages.nextSetBit(0); first >= 0; ) {
      int end = pages.nextClearBit(first);
      copy(offset + (long) first * PAGE_BYTES, (end - first) * PAGE_BYTES, false, safeguard);
      first = pages.nextSetBit(end);
    }
  }

  private void copy(long offset, int length, boolean targetIsZero, Safeguard safeguard)
      throws IOException, InterruptedException {
    try (Registration _ = ranges.lock(offset, length)) {
      BitSet good = copyLost(offset, length, safeguard);
      good.flip(0, length / PAGE_BYTES);
      for (int first = good.nextSetBit(0); first >= 0; ) {
        int end = good.nextClearBit(first);
        long at = offset + (long) first * PAGE_BYTES;
        copyGood(at, (end - first) * PAGE_BYTES, targetIsZero, safeguard);
        first = good.nextSetBit(end);
      }
    }
  }

  /** Sends the pages that can't be repaired, and returns them. */
  private BitSet copyLost(long offset, int length, Safeguard safeguard)
      throws IOException, InterruptedException {
    BitSet lost = safeguard.mender().mend(offset, length);
    for (int first = lost.nextSetBit(0); first >= 0; ) {
      int end = lost.nextClearBit(first);
      long at = offset + (long) first * PAGE_BYTES;
      int bytes = (end - first) * PAGE_BYTES;
      byte[] data = local.read(at, bytes);
      keepUnexplained(at, bytes, data, safeguard);
      send(new Request(Nbd.WRITE, Nbd.AS_DAMAGED, at, bytes, ByteBuffer.wrap(data, 0, bytes)));
      first = lost.nextSetBit(end);
    }
    return lost;
  }

  /** Sends the runs of data, and those of zeroes unless the copy has them already. */
  private void copyGood(long offset, int length, boolean targetIsZero, Safeguard safeguard)
      throws IOException, InterruptedException {
    byte[] data = local.read(offset, length);
    if (!targetIsZero) {
      keepUnexplained(offset, length, data, safeguard);
    }
    for (int start = 0, end; start < length; start = end) {
      boolean isZero = Digests.isZero(data, start, PAGE_BYTES);
      end = start + PAGE_BYTES;
      while (end < length && Digests.isZero(data, end, PAGE_BYTES) == isZero) {
        end += PAGE_BYTES;
      }
      if (!isZero) {
        ByteBuffer run = ByteBuffer.wrap(data, start, end - start);
        send(new Request(Nbd.WRITE, 0, offset + start, end - start, run));
      } else if (!targetIsZero) {
        send(Request.of(Nbd.WRITE_ZEROES, 0, offset + start, end - start));
      }
    }
  }

  private void keepUnexplained(long offset, int length, byte[] ours, Safeguard safeguard)
      throws IOException, InterruptedException {
    int[] pages =
        IntStream.iterate(0, at -> at < length, at -> at + PAGE_BYTES)
            .filter(at -> !safeguard.missed().contains(offset + at))
            .toArray();
    if (pages.length == 0) {
      return;
    }
    ByteBuffer theirs = send(Request.of(Nbd.READ, 0, offset, length)).payload();
    Map<Long, byte[]> differing = new TreeMap<>();
    for (int at : pages) {
      byte[] page = new byte[PAGE_BYTES];
      theirs.get(theirs.position() + at, page);
      if (!Arrays.equals(page, 0, PAGE_BYTES, ours, at, at + PAGE_BYTES)
          && !Digests.isZero(page, 0, PAGE_BYTES)) {
        differing.put(offset + at, page);
      }
    }
    if (!differing.isEmpty()) {
      safeguard.keeper().keep(differing);
    }
  }

  private Reply send(Request request) throws IOException {
    Reply reply = link.send(request).join();
    if (reply.error() != 0) {
      throw new IOException(reply.problem());
    }
    movedBytes += Nbd.REQUEST_BYTES + request.payload().remaining() + Nbd.REPLY_BYTES;
    movedBytes += reply.payload().remaining();
    return reply;
  }
}
