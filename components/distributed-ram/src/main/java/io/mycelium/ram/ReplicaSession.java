package io.mycelium.ram;

import static io.mycelium.ram.contract.DistributedRam.PAGE_BYTES;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The receiving end of one session. Its mappings have their own arena, so no thread can write
 * through them once {@link #close} has returned.
 */
final class ReplicaSession {
  /** The staging file is emptied when it holds more pages than this, 64 MiB. */
  private static final int MAX_KEPT_PAGES = 16_384;

  private final long id;
  private final ReplicaFiles files;
  private final Arena arena;
  private final MemorySegment region;
  private final MemorySegment staging;
  private final List<Wire> wires = new ArrayList<>();
  private final BitSet staged = new BitSet();
  private final BitSet allocated = new BitSet();

  /** Before the first epoch there is nothing to protect, so pages go straight to the region. */
  private volatile boolean direct;

  private boolean closed;

  /** Takes ownership of the arena. */
  ReplicaSession(long id, ReplicaFiles files, boolean firstEpoch, Arena arena) throws IOException {
    this.id = id;
    this.files = files;
    this.arena = arena;
    direct = firstEpoch;
    try {
      region = files.mapRegion(arena);
      staging = files.mapNewStaging(arena);
    } catch (IOException e) {
      arena.close();
      throw e;
    }
  }

  long id() {
    return id;
  }

  synchronized void join(Wire wire) {
    wires.add(wire);
  }

  /** Stores the pages of one frame. Streams call this in parallel, each for its own pages. */
  void receive(ByteBuffer frame) throws IOException {
    if (direct) {
      // Another version of the component may have begun a newer session on these files.
      requireOwner(files.read());
    }
    byte[] content = new byte[PAGE_BYTES];
    byte[] committed = new byte[PAGE_BYTES];
    while (frame.hasRemaining()) {
      int page = frame.getInt();
      if (page < 0 || page >= Pages.count(region)) {
        throw new IOException("page %d is outside the region".formatted(page));
      }
      boolean wasStaged = isStaged(page);
      if (PageCodec.isDelta(frame)) {
        Pages.read(wasStaged ? staging : region, page, content);
      }
      PageCodec.decode(frame, content);
      if (direct || wasStaged) {
        Pages.write(content, direct ? region : staging, page);
      } else {
        // A new session sends every page. On a tmpfs this read also allocates the region's page,
        // so a full file system fails here and not halfway through a commit.
        Pages.read(region, page, committed);
        if (!Arrays.equals(content, committed)) {
          Pages.write(content, staging, page);
          stage(page);
        }
      }
    }
  }

  private synchronized boolean isStaged(int page) {
    return staged.get(page);
  }

  private synchronized void stage(int page) {
    staged.set(page);
  }

  void requireOwner(EpochRecord stored) throws IOException {
    if (stored.session() != id) {
      throw new IOException("a newer session or owner has replaced this one");
    }
  }

  /** The pages that the next epoch must copy into the region. */
  synchronized BitSet staged() {
    return (BitSet) staged.clone();
  }

  /** Copies the staged pages into the region, once their record is stored. */
  synchronized void apply() throws IOException {
    direct = false;
    files.apply(staged, staging, region);
    allocated.or(staged);
    staged.clear();
    if (allocated.cardinality() > MAX_KEPT_PAGES) {
      files.emptyStaging();
      allocated.clear();
    }
  }

  synchronized void close() {
    if (!closed) {
      closed = true;
      wires.forEach(Wire::close);
      arena.close();
    }
  }
}
