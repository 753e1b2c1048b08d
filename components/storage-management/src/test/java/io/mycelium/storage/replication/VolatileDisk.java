package io.mycelium.storage.replication;

import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.replication.Nbd.Request;
import io.mycelium.storage.volume.Medium;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** A sparse file in memory, whose unforced writes a power loss keeps in part and in any order. */
final class VolatileDisk implements Medium, Disk {
  private static final int SECTOR = 512;
  private static final byte[] ZEROES = new byte[SECTOR];

  private record Write(long sector, byte[] content) {}

  private final long length;
  private final Map<Long, byte[]> durable;
  private final NavigableMap<Long, byte[]> cached;
  private final List<Write> unforced = new ArrayList<>();

  /** Runs after each write and force. */
  Runnable afterStep = () -> {};

  /** The error of the next write, which then has half of its effect. */
  int nextError;

  VolatileDisk(long length) {
    this(length, Map.of());
  }

  private VolatileDisk(long length, Map<Long, byte[]> content) {
    this.length = length;
    this.durable = new HashMap<>(content);
    this.cached = new TreeMap<>(content);
  }

  /** The disk after a power loss at this moment. Sectors are written whole unless they may tear. */
  VolatileDisk afterPowerLoss(SplittableRandom random, boolean sectorsTear) {
    Map<Long, byte[]> left = new HashMap<>(durable);
    List<Write> writes = new ArrayList<>(unforced);
    Collections.shuffle(writes, random);
    int keptQuarters = random.nextInt(5);
    for (Write write : writes) {
      if (random.nextInt(4) < keptQuarters) {
        byte[] sector = left.getOrDefault(write.sector(), ZEROES).clone();
        int bytes = sectorsTear && random.nextBoolean() ? random.nextInt(SECTOR) : SECTOR;
        System.arraycopy(write.content(), 0, sector, 0, bytes);
        left.put(write.sector(), sector);
      }
    }
    return new VolatileDisk(length, left);
  }

  /** Changes a byte behind everybody's back. */
  void damage(long offset) {
    byte[] sector = cached.getOrDefault(offset / SECTOR, ZEROES).clone();
    sector[(int) (offset % SECTOR)]++;
    unforced.removeIf(write -> write.sector() == offset / SECTOR);
    cached.put(offset / SECTOR, sector);
    durable.put(offset / SECTOR, sector);
  }

  @Override
  public long length() {
    return length;
  }

  @Override
  public ByteBuffer read(long offset, int count) {
    ByteBuffer bytes = ByteBuffer.allocate(count);
    cached
        .subMap(offset / SECTOR, Math.ceilDiv(offset + count, SECTOR))
        .forEach(
            (sector, content) -> {
              long from = Math.max(offset, sector * SECTOR);
              long to = Math.min(offset + count, (sector + 1) * SECTOR);
              bytes.put((int) (from - offset), content, (int) (from % SECTOR), (int) (to - from));
            });
    return bytes;
  }

  @Override
  public void write(long offset, ByteBuffer bytes) {
    ByteBuffer left = bytes.slice();
    while (left.hasRemaining()) {
      long at = offset + left.position();
      byte[] sector = cached.getOrDefault(at / SECTOR, ZEROES).clone();
      int from = (int) (at % SECTOR);
      left.get(sector, from, Math.min(left.remaining(), SECTOR - from));
      cached.put(at / SECTOR, sector);
      unforced.add(new Write(at / SECTOR, sector));
    }
    afterStep.run();
  }

  @Override
  public void force() {
    force(0, length);
  }

  private void force(long offset, long count) {
    Map<Long, byte[]> forced = cached.subMap(offset / SECTOR, Math.ceilDiv(offset + count, SECTOR));
    durable.putAll(forced);
    unforced.removeIf(write -> forced.containsKey(write.sector()));
    afterStep.run();
  }

  @Override
  public Reply execute(Request request) {
    int count = (int) request.length();
    if (request.type() == Nbd.READ) {
      return new Reply(0, read(request.offset(), count));
    }
    if (request.type() == Nbd.FLUSH) {
      force();
      return Reply.of(0);
    }
    int error = nextError;
    nextError = 0;
    ByteBuffer data = request.type() == Nbd.WRITE ? request.payload() : ByteBuffer.allocate(count);
    write(request.offset(), data.slice(data.position(), error == 0 ? count : count / 2));
    if (request.has(Nbd.FUA) && error == 0) {
      force(request.offset(), count);
    }
    return Reply.of(error);
  }

  @Override
  public void close() {}
}
