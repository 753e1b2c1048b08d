package io.mycelium.storage.replication;

import io.mycelium.api.Registration;
import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.replication.Nbd.Request;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * Makes a copy equal to the primary's while both are written. It compares blocks of 1 MiB, narrows
 * the differences down to 4 KiB, and copies those. A page that differs for no known reason is kept
 * first, since the primary's may be the damaged one.
 *
 * <p>The comparison needs no lock. The link already gets every write, so a byte either becomes
 * equal by a write, or does not change while it is compared.
 */
final class Rebuild {
  static final int PAGE_BYTES = 4096;

  /** Stores blocks by their offsets before they are replaced. */
  interface Keeper {
    void keep(Map<Long, byte[]> blocks) throws IOException;
  }

  /** The writes that the copy has missed, and the store for its other differing pages. */
  record Safeguard(MissedWrites missed, Keeper keeper) {}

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
  long run(long sizeBytes, Safeguard safeguard, LongConsumer progress)
      throws IOException, InterruptedException {
    int block = Digests.MAX_BLOCK_BYTES;
    for (long offset = 0; offset < sizeBytes; offset += (long) block * Digests.FAN_OUT) {
      if (!link.isOpen()) {
        throw new IOException(link.whyClosed());
      }
      compare(
          offset, block, (int) Math.min(Digests.FAN_OUT, (sizeBytes - offset) / block), safeguard);
      progress.accept(offset);
    }
    send(Request.of(Nbd.FLUSH, 0, 0, 0));
    return movedBytes;
  }

  /**
   * Finds the blocks of 1 MiB that differ, and changes nothing.
   *
   * @return their number, and the offset of the first
   */
  LongSummaryStatistics differences(long sizeBytes, LongConsumer progress)
      throws IOException, InterruptedException {
    LongSummaryStatistics found = new LongSummaryStatistics();
    int block = Digests.MAX_BLOCK_BYTES;
    for (long offset = 0; offset < sizeBytes; offset += (long) block * Digests.FAN_OUT) {
      int count = (int) Math.min(Digests.FAN_OUT, (sizeBytes - offset) / block);
      if (differs(offset, count)) {
        for (long at = offset; at < offset + (long) count * block; at += block) {
          // A write under way may have reached only one of the copies.
          try (Registration _ = ranges.lock(at, block)) {
            if (differs(at, 1)) {
              found.accept(at);
            }
          }
        }
      }
      if (!link.isOpen()) {
        throw new IOException(link.whyClosed());
      }
      progress.accept(offset);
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

  /** Sends the runs of data, and those of zeroes unless the copy has them already. */
  private void copy(long offset, int length, boolean targetIsZero, Safeguard safeguard)
      throws IOException, InterruptedException {
    try (Registration _ = ranges.lock(offset, length)) {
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
          send(
              new Request(
                  Nbd.WRITE,
                  0,
                  offset + start,
                  end - start,
                  ByteBuffer.wrap(data, start, end - start)));
        } else if (!targetIsZero) {
          send(Request.of(Nbd.WRITE_ZEROES, 0, offset + start, end - start));
        }
      }
    }
  }

  private void keepUnexplained(long offset, int length, byte[] ours, Safeguard safeguard)
      throws IOException {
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
