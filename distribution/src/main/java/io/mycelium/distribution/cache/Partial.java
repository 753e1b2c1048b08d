package io.mycelium.distribution.cache;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.FullDisk;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.CacheException.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A bundle that is being fetched. Chunks may be written from several threads. Nothing is written
 * that does not have the digest which the manifest states.
 *
 * <p>The threads that write must not be interrupted: an interrupt closes the file that they write.
 */
public final class Partial implements AutoCloseable {
  private final ContentLayout layout;
  private final BundleFolder folder;
  private final CacheLimits limits;
  private final FreeSpace freeSpace;
  private final LongSupplier nanos;
  private final Executor behind;
  private final Consumer<Partial> onClose;
  private final ContentFiles.Writer content;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private CrashLog log;

  private final BitSet verified = new BitSet();

  /** The chunks that the crash log lists but that were not forced, until they are hashed. */
  private final BitSet window = new BitSet();

  /** The chunks that are linked or shared from other bundles, until they are hashed. */
  private final BitSet linked = new BitSet();

  private boolean forcing;
  private @Nullable IOException forceFailure;
  private long unforcedBytes;
  private long forcedAtNanos;
  private long resumedBytes;
  private long rehashedBytes;
  private long reusedBytes;
  private volatile boolean adopted;
  private volatile boolean accompanied;
  private boolean closed;

  private Partial(
      ContentLayout layout,
      BundleFolder folder,
      Environment environment,
      ContentFiles.Writer content)
      throws IOException {
    this.layout = layout;
    this.folder = folder;
    this.limits = environment.limits();
    this.freeSpace = environment.freeSpace();
    this.nanos = environment.nanos();
    this.behind = environment.behind();
    this.onClose = environment.onClose();
    this.content = content;
    this.log = CrashLog.open(folder.log(), folder.step());
    this.forcedAtNanos = nanos.getAsLong();
  }

  /** The settings and ports that a download gets from its cache. */
  record Environment(
      CacheLimits limits,
      FreeSpace freeSpace,
      LongSupplier nanos,
      Executor behind,
      Consumer<Partial> onClose) {}

  /**
   * Opens the files and reads which chunks are there. {@link #recover} is to be called before
   * anything is written.
   *
   * @param linked the chunks that are linked or shared from other bundles
   */
  static Partial open(
      ContentLayout layout, BundleFolder folder, ChunkSet linked, Environment environment)
      throws IOException {
    ContentFiles.Writer content = folder.content(layout).writer();
    try {
      Partial partial = new Partial(layout, folder, environment, content);
      CrashLog.Recovered recovered = partial.log.recover(layout.chunkCount());
      partial.verified.or(recovered.trusted());
      partial.window.or(recovered.window());
      linked.stream().forEach(partial.linked::set);
      return partial;
    } catch (IOException e) {
      content.close();
      throw e;
    }
  }

  /** Hashes the chunks that are present but unverified, which may be the whole content. */
  void recover() throws IOException {
    BitSet good = new BitSet();
    try (ChunkReader reader = new ChunkReader(folder, layout)) {
      for (int index : window.stream().toArray()) {
        ContentLayout.Span span = layout.span(index);
        rehashedBytes += span.lengthBytes();
        if (reader.has(span)) {
          good.set(index);
          content.touch(span.offset(), span.lengthBytes());
        }
      }
    }
    trust(good);
    adopt(ChunkSet.of(layout.chunkCount(), linked));
    synchronized (this) {
      linked.clear();
    }
  }

  private synchronized void trust(BitSet good) throws IOException {
    requireOpen();
    verified.or(good);
    resumedBytes = layout.bytesOf(verified());
    if (window.isEmpty()) {
      return;
    }
    if (!window.equals(good)) {
      // A later FORCED record would vouch for the rotten chunks: they must leave the log first.
      log.close();
      CrashLog.replace(folder.log(), verified, folder.step());
      log = CrashLog.open(folder.log(), folder.step());
      log.recover(layout.chunkCount());
    }
    window.clear();
    force();
    listeners.forEach(Runnable::run);
  }

  /** The layout of the bundle. */
  public ContentLayout layout() {
    return layout;
  }

  /** The chunks that are on disk. */
  public synchronized ChunkSet verified() {
    return ChunkSet.of(layout.chunkCount(), verified);
  }

  /** Adds a listener that is called after each new chunk; it must be quick and must not throw. */
  void addListener(Runnable listener) {
    listeners.add(listener);
  }

  void removeListener(Runnable listener) {
    listeners.remove(listener);
  }

  /** The bytes that an earlier download had left. */
  public long resumedBytes() {
    return resumedBytes;
  }

  /** The bytes that were hashed again when this download was resumed. */
  public long rehashedBytes() {
    return rehashedBytes;
  }

  /** The bytes that other bundles in the cache had. */
  public synchronized long reusedBytes() {
    return reusedBytes;
  }

  /** The bytes that are not there yet. */
  public synchronized long missingBytes() {
    BitSet here = new BitSet();
    here.or(verified);
    here.or(window);
    here.or(linked);
    return layout.contentBytes() - layout.bytesOf(ChunkSet.of(layout.chunkCount(), here));
  }

  /**
   * Hashes the bytes and writes them if they are what the manifest states.
   *
   * @param bytes the remaining bytes are the chunk; they are consumed
   * @throws CacheException if the disk is full or writing fails; what was written before stays
   */
  public ChunkVerdict write(int index, ByteBuffer bytes) {
    return write(index, bytes, 0);
  }

  /**
   * Writes a chunk that was assembled partly from bytes that this node already had.
   *
   * @param reused how many of the bytes were on its disk before
   */
  public ChunkVerdict write(int index, ByteBuffer bytes, int reused) {
    ContentLayout.Span span = layout.span(index);
    synchronized (this) {
      requireOpen();
      if (verified.get(index)) {
        return new ChunkVerdict.Duplicate();
      }
    }
    Digest actual = Digest.of(bytes.duplicate());
    if (bytes.remaining() != span.lengthBytes() || !actual.equals(span.digest())) {
      return new ChunkVerdict.Bad(span.digest(), actual);
    }
    try {
      folder.step().before("write chunk " + index);
      content.write(bytes, span.offset());
      return note(index, reused);
    } catch (IOException e) {
      throw writeFailure(index, e);
    }
  }

  /**
   * Accepts the chunks shared from another bundle that match the manifest. The others must be
   * downloaded, which also repairs that bundle if both link the same file.
   */
  void adopt(ChunkSet chunks) throws IOException {
    try (ChunkReader reader = new ChunkReader(folder, layout)) {
      for (int index : chunks.stream().toArray()) {
        ContentLayout.Span span = layout.span(index);
        // An unreadable chunk is written again, which also repairs a bad sector.
        if (!verified().has(index) && reader.has(span)) {
          // The other bundle may have it from a download whose data is not on the disk yet.
          content.touch(span.offset(), span.lengthBytes());
          ChunkVerdict _ = note(index, span.lengthBytes());
          adopted = true;
        }
      }
    }
  }

  /** Whether some chunks were adopted from another bundle. */
  boolean hasAdopted() {
    return adopted;
  }

  /** Records that another bundle may have chunks of this one that were not shared at its start. */
  void accompany() {
    accompanied = true;
  }

  /** Whether other bundles may have chunks of this one that were not shared at its start. */
  boolean isAccompanied() {
    return accompanied;
  }

  /**
   * Writes a chunk that another bundle in the cache has, under the same check.
   *
   * @return whether it is here now
   */
  boolean reuse(int index, ByteBuffer bytes) {
    return !(write(index, bytes, bytes.remaining()) instanceof ChunkVerdict.Bad);
  }

  private synchronized ChunkVerdict note(int index, int reused) throws IOException {
    if (unforcedBytes >= limits.maxBacklogBytes()) {
      // The disk is slower than the network, so the unforced backlog must be bounded.
      awaitForced();
    }
    // After the wait: another thread may have brought the same chunk meanwhile.
    if (verified.get(index)) {
      return new ChunkVerdict.Duplicate();
    }
    requireOpen();
    requireForced();
    log.append(index);
    verified.set(index);
    unforcedBytes += layout.span(index).lengthBytes();
    reusedBytes += reused;
    if (!forcing
        && (unforcedBytes >= limits.syncEveryBytes()
            || nanos.getAsLong() - forcedAtNanos >= limits.syncEvery().toNanos())) {
      beginForce();
      requireForced();
    }
    listeners.forEach(Runnable::run);
    return new ChunkVerdict.Written(reused);
  }

  private void beginForce() throws IOException {
    folder.step().before("force content");
    forcing = true;
    unforcedBytes = 0;
    forcedAtNanos = nanos.getAsLong();
    int count = log.chunks();
    boolean given = false;
    try {
      behind.execute(() -> forceBehind(count));
      given = true;
    } finally {
      // A force that was not started would never end, and closing would wait for it forever.
      forcing &= given;
    }
  }

  /** Forces in the background while chunks arrive, so that disk and network work in parallel. */
  private void forceBehind(int count) {
    try {
      content.force();
      endForce(count, null);
    } catch (IOException e) {
      endForce(count, e);
    } catch (RuntimeException e) {
      endForce(count, new IOException(e));
    }
  }

  // INVARIANT: the data is on disk before the log says so, hence force before append.
  private synchronized void endForce(int count, @Nullable IOException failure) {
    forcing = false;
    notifyAll();
    try {
      if (failure != null) {
        throw failure;
      }
      log.appendForced(count);
    } catch (IOException e) {
      forceFailure = e;
    }
  }

  /** Fails if any force has failed, since a disk may report success for the next attempt. */
  private void requireForced() throws IOException {
    IOException failure = forceFailure;
    if (failure != null) {
      throw new IOException("the disk has not kept what was written: " + failure, failure);
    }
  }

  /** Waits for the background force. Uninterruptible, because the files are open until it ends. */
  private void awaitForced() {
    boolean interrupted = false;
    while (forcing) {
      try {
        wait();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void force() throws IOException {
    requireForced();
    folder.step().before("force content");
    content.force();
    log.appendForced(log.chunks());
    unforcedBytes = 0;
    forcedAtNanos = nanos.getAsLong();
  }

  private void requireOpen() {
    if (closed) {
      throw new CacheException(
          Reason.ABSENT, "the download of %s is closed".formatted(layout.name()));
    }
  }

  private CacheException writeFailure(int index, IOException cause) {
    int needed = layout.span(index).lengthBytes();
    long free = usableBytes();
    Reason reason = free < needed ? Reason.DISK_FULL : Reason.IO;
    return new CacheException(
        reason,
        ("cannot write chunk %d of %s: needed=%d free=%d missing=%d: %s. Verified chunks are"
                + " kept; free some space and try again")
            .formatted(index, layout.name(), needed, free, missingBytes(), cause.getMessage()),
        cause);
  }

  private long usableBytes() {
    try {
      return freeSpace.usableBytes(folder.path());
    } catch (IOException e) {
      return 0;
    }
  }

  /** Forces the data and closes the files: nothing more is written. */
  synchronized void finish() throws IOException {
    if (!verified().isComplete()) {
      throw new CacheException(
          Reason.ABSENT, "%s is not complete: %s".formatted(layout.name(), verified()));
    }
    awaitForced();
    force();
    closed = true;
    log.close();
    content.close();
  }

  /** Ends the download; what is verified stays for the next one. */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    awaitForced();
    try (ContentFiles.Writer files = content;
        CrashLog records = log) {
      if (unforcedBytes > 0 && forceFailure == null) {
        folder.step().before("force content");
        files.force();
        records.appendForced(records.chunks());
      }
    } catch (IOException e) {
      throw new CacheException(
          Reason.IO, "cannot force %s to disk: %s".formatted(layout.name(), FullDisk.orText(e)), e);
    } finally {
      onClose.accept(this);
    }
  }
}
