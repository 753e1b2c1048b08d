package io.mycelium.storage.replication;

import io.mycelium.api.Registration;
import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.replication.Nbd.Request;
import io.mycelium.storage.volume.Checksums;
import io.mycelium.storage.volume.Label;
import io.mycelium.support.AtomicFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * This node's copy with its {@link Checksums}. It keeps them by itself, whichever version of the
 * component sends the requests.
 */
final class CheckedCopy implements Disk {
  private static final int PAGE = Checksums.PAGE_BYTES;

  /** The groups whose new checksums are forced together. */
  private static final int GROUPS_PER_FORCE = 64;

  private final Disk disk;
  private final Checksums checksums;
  private final Semaphore turn;
  private final Consumer<IOException> onFailure;
  private final RangeLock pages = new RangeLock();
  private final Object completing = new Object();

  /** A failed request to the disk. */
  private static final class Failed extends Exception {
    private static final long serialVersionUID = 1;
    private final int error;

    Failed(int error) {
      super(null, null, false, false);
      this.error = error;
    }
  }

  /**
   * Takes over open checksums.
   *
   * @param turn is held while a group gets its checksums
   * @param onFailure ends the session when the checksums can't be used any more
   */
  CheckedCopy(Disk disk, Checksums checksums, Semaphore turn, Consumer<IOException> onFailure) {
    this.disk = disk;
    this.checksums = checksums;
    this.turn = turn;
    this.onFailure = onFailure;
  }

  @Override
  public boolean hasChecksums() {
    return true;
  }

  @Override
  public boolean isProven(long offset) throws IOException {
    return !checksums.isAdopted(offset);
  }

  @Override
  public Reply execute(Request request) throws InterruptedException {
    try {
      if (request.length() == 0 || (request.type() == Nbd.READ && !request.has(Nbd.CHECKED))) {
        return disk.execute(request.withFlags(request.flags() & Nbd.FUA));
      }
      return switch (request.type()) {
        case Nbd.READ -> read(request.offset(), (int) request.length());
        case Nbd.CHECK -> {
          BitSet damaged = check(request.offset(), (int) request.length());
          yield new Reply(0, new Findings(damaged, checksums.takeRestored()).bytes());
        }
        case Nbd.WRITE ->
            request.offset() < checksums.sizeBytes() ? write(request) : label(request);
        case Nbd.WRITE_ZEROES -> writeZeroes(request);
        default -> Reply.of(Nbd.EINVAL);
      };
    } catch (Failed e) {
      return Reply.of(e.error);
    } catch (IOException e) {
      onFailure.accept(e);
      return Reply.of(Reply.LOST);
    }
  }

  private Reply read(long offset, int length) throws IOException, InterruptedException, Failed {
    long start = down(offset);
    int span = (int) (up(offset + length) - start);
    try (Registration _ = pages.lock(start, span)) {
      ByteBuffer data = load(start, span);
      return checksums.check(start, data).isEmpty()
          ? new Reply(0, data.slice((int) (offset - start), length))
          : Reply.of(Nbd.DAMAGED);
    }
  }

  private BitSet check(long offset, int length) throws IOException, InterruptedException, Failed {
    try (Registration _ = pages.lock(offset, length)) {
      return damagedOrUnreadable(offset, length);
    }
  }

  private BitSet damagedOrUnreadable(long offset, int length)
      throws IOException, InterruptedException, Failed {
    try {
      return checksums.check(offset, load(offset, length));
    } catch (Failed e) {
      if (e.error != Nbd.EIO) {
        throw e;
      }
      checksums.countFailure();
      BitSet found = new BitSet();
      for (int at = 0; at < length; at += PAGE) {
        found.set(at / PAGE, length == PAGE || !damagedOrUnreadable(offset + at, PAGE).isEmpty());
      }
      return found;
    }
  }

  private Reply writeZeroes(Request request) throws IOException, InterruptedException, Failed {
    long end = request.offset() + request.length();
    for (long at = request.offset(), next; at < end; at = next) {
      next = Math.min(end, down(at) + Nbd.MAX_REQUEST_BYTES);
      var _ = write(Request.of(Nbd.WRITE_ZEROES, request.flags(), at, next - at));
    }
    return Reply.of(0);
  }

  /** A mark is on disk before the data that it concerns, and is removed only after that data. */
  private Reply write(Request request) throws IOException, InterruptedException, Failed {
    long start = down(request.offset());
    int span = (int) (up(request.offset() + request.length()) - start);
    try (Registration _ = pages.lock(start, span)) {
      int[] sums = checksumsAfter(request, start, span);
      if (request.has(Nbd.IF_EXPECTED) && !checksums.expects(start, sums)) {
        throw new Failed(Nbd.DAMAGED);
      }
      checksums.mark(start, sums);
      int marked = checksums.marked(start, sums.length).cardinality();
      if (marked < sums.length) {
        checksums.announce(start, span);
      }
      int flags = (request.flags() & (Nbd.FUA | Nbd.NO_HOLE)) | (marked > 0 ? Nbd.FUA : 0);
      boolean isStored = false;
      try {
        var _ = require(request.withFlags(flags));
        checksums.put(start, sums, marked > 0);
        isStored = true;
      } catch (IOException e) {
        // On a full disk the data counts, and its checksums are taken later.
        if (marked > 0) {
          throw new Failed(Nbd.ENOSPC);
        }
      } finally {
        if (!isStored) {
          checksums.distrust(start, span);
        }
      }
      return Reply.of(0);
    }
  }

  /** A damaged page stays damaged unless it is written whole. */
  private int[] checksumsAfter(Request request, long start, int span)
      throws IOException, InterruptedException, Failed {
    int[] sums = new int[span / PAGE];
    if (request.has(Nbd.AS_DAMAGED)) {
      Arrays.fill(sums, Checksums.MARK);
      return sums;
    }
    int head = (int) (request.offset() - start);
    for (int page = 0; page < sums.length; page++) {
      int from = Math.max(head, page * PAGE);
      int length = (int) Math.min(head + request.length(), (page + 1L) * PAGE) - from;
      if (length == PAGE && request.type() == Nbd.WRITE_ZEROES) {
        continue;
      }
      ByteBuffer part =
          request.type() == Nbd.WRITE
              ? request.payload().slice(request.payload().position() + from - head, length)
              : ByteBuffer.allocate(length);
      if (length == PAGE) {
        sums[page] = Checksums.of(part)[0];
      } else {
        long at = start + (long) page * PAGE;
        ByteBuffer old = load(at, PAGE);
        sums[page] =
            checksums.check(at, old).isEmpty()
                ? Checksums.of(old.put(from % PAGE, part, 0, length))[0]
                : Checksums.MARK;
      }
    }
    return sums;
  }

  private Reply label(Request request) throws IOException, InterruptedException, Failed {
    Label label = Label.of(request.payload().slice()).orElseThrow(() -> new Failed(Nbd.EINVAL));
    try (Registration _ = pages.lock(request.offset(), request.length())) {
      checksums.expect(label);
      var _ = require(request);
      checksums.confirm();
    }
    if (label.isClean()) {
      settle();
    }
    return Reply.of(0);
  }

  private void settle() throws IOException, InterruptedException, Failed {
    try (Registration _ = pages.lockAll()) {
      var _ = require(Request.of(Nbd.FLUSH, 0, 0, 0));
      checksums.settle();
    }
  }

  boolean isComplete() {
    return checksums.unknownGroups().length == 0;
  }

  @Override
  public void complete() throws InterruptedException {
    synchronized (completing) {
      try {
        long[] groups = checksums.unknownGroups();
        for (int done = 1; done <= groups.length; done++) {
          completeGroup(groups[done - 1]);
          if (done == groups.length || done % GROUPS_PER_FORCE == 0) {
            settle();
          }
        }
      } catch (Failed e) {
        // The regions stay unknown, and the next request meets the same error.
      } catch (IOException e) {
        onFailure.accept(e);
      }
    }
  }

  private void completeGroup(long first) throws IOException, InterruptedException, Failed {
    turn.acquire();
    try {
      long failures = checksums.failures();
      long size = checksums.sizeBytes();
      for (long region = first; region < size; region += Checksums.GROUP_STEP_BYTES) {
        long end = Math.min(size, region + Checksums.REGION_BYTES);
        for (long at = region; at < end; at += Nbd.PREFERRED_REQUEST_BYTES) {
          var _ = check(at, Nbd.PREFERRED_REQUEST_BYTES);
        }
      }
      checksums.trust(first, failures);
    } finally {
      turn.release();
    }
  }

  /** Ends the use of the checksums once no request can reach the file, which is forced first. */
  void close(Path file) throws IOException, InterruptedException {
    try (Registration _ = pages.lockAll();
        checksums) {
      AtomicFile.force(file);
      checksums.settle();
    }
  }

  private ByteBuffer load(long offset, int length) throws InterruptedException, Failed {
    return require(Request.of(Nbd.READ, 0, offset, length)).payload();
  }

  private Reply require(Request request) throws InterruptedException, Failed {
    Reply reply = disk.execute(request);
    if (reply.error() != 0) {
      throw new Failed(reply.error());
    }
    return reply;
  }

  private static long down(long offset) {
    return offset - offset % PAGE;
  }

  private static long up(long offset) {
    return down(offset + PAGE - 1);
  }
}
