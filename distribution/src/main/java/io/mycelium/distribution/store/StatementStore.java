package io.mycelium.distribution.store;

import io.mycelium.distribution.release.LogEntry;
import io.mycelium.distribution.release.MissingStatementException;
import io.mycelium.distribution.release.Outlines;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.release.StatementKeeper;
import io.mycelium.distribution.release.TreeHead;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.VerificationException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the signed statements of a log out of the heap. The store of a node also remembers their
 * outlines, so that a later start verifies nothing again. Its files are a cache: bytes are checked
 * against their hash at each read, and fetched again if they are missing or damaged. While the disk
 * is not writable, statements stay in the heap. Thread-safe; calls block.
 */
public final class StatementStore implements StatementKeeper {
  /** The name of the file with the outlines, which grows with each new statement. */
  public static final String INDEX = "index";

  /** How much a temporary store leaves in the heap. */
  private static final long MAX_HELD_BYTES = 16 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(StatementStore.class);

  private final GrowingFile statements;
  private final Outlines outlines = new Outlines();
  private final AtomicLong steps = new AtomicLong();

  /** The log that was kept last, from index 1; empty without an index file. */
  private final List<LogEntry> entries = new ArrayList<>();

  private @Nullable GrowingFile index;

  /** How many of the entries the index file has. */
  private int written;

  private long heldBytes;
  private boolean failing;
  private volatile LongFunction<List<byte[]>> source = _ -> List.of();

  /**
   * A log that a node had verified.
   *
   * @param before the same without its last statement
   */
  public record Resumed(ReleaseLog log, ReleaseLog before) {}

  private StatementStore(GrowingFile statements) {
    this.statements = statements;
  }

  /** A store that ends with the process, and needs no file for a short log. */
  public static StatementStore temporary() {
    return new StatementStore(new GrowingFile(null, 0));
  }

  /** The store in a folder, which need not exist. */
  public static StatementStore open(Path folder) {
    Path bytes = folder.resolve("statements");
    StatementStore store = new StatementStore(new GrowingFile(bytes, bytes.toFile().length()));
    Path file = folder.resolve(INDEX);
    store.index = new GrowingFile(file, IndexFrame.read(file, store::load));
    store.written = store.entries.size();
    return store;
  }

  private boolean load(IndexFrame frame) {
    byte[] outline = new byte[frame.outline().remaining()];
    frame.outline().get(outline);
    if (outline.length > 0) {
      Stored body = new Stored(frame.summarized(), null);
      body.offset = frame.offset();
      return put(outlines.decode(frame.index(), outline, body));
    }
    LogEntry known = at(frame.index());
    if (known != null && known.body() instanceof Stored body) {
      body.offset = frame.offset();
    }
    return true;
  }

  /** Names the untrusted source of missing bytes: some signed statements from an index on. */
  public void fetchFrom(LongFunction<List<byte[]>> statementsFrom) {
    source = statementsFrom;
  }

  /** A number that rises while statements are being read. */
  public long steps() {
    return steps.get();
  }

  /** The log with this head; empty if the store lacks a part of it. No signature is verified. */
  public synchronized Optional<Resumed> resume(PublicKeySet firstKey, TreeHead head) {
    if (at(head.lastIndex()) == null) {
      return Optional.empty();
    }
    List<LogEntry> part = entries.subList(0, (int) head.lastIndex());
    try {
      ReleaseLog before = ReleaseLog.rootedIn(firstKey).with(part.subList(0, part.size() - 1));
      ReleaseLog log = before.with(List.of(part.getLast()));
      // The head vouches for an outline only through a summary that it includes.
      boolean vouched =
          part.stream().skip(log.summarized().last()).noneMatch(StatementStore::isSummarized);
      return vouched && log.head().equals(head)
          ? Optional.of(new Resumed(log, before))
          : Optional.empty();
    } catch (VerificationException e) {
      return Optional.empty();
    }
  }

  /** Whether the kept log has the publication of a program. No signature is verified. */
  public synchronized boolean hasProgram() {
    return entries.stream()
        .flatMap(entry -> entry.publication().stream())
        .anyMatch(publication -> publication.traits().program());
  }

  /** Makes all that was kept survive a power loss. */
  public synchronized void force() throws IOException {
    write();
    statements.force();
    if (index != null) {
      index.force();
    }
  }

  /** Closes the files of a store in a folder, for a JVM that goes on without it. */
  public synchronized void close() throws IOException {
    statements.close();
    if (index != null) {
      index.close();
    }
  }

  @Override
  public synchronized boolean hasVerified(long at, SignedStatement signed) {
    LogEntry known = at(at);
    return known != null && !isSummarized(known) && known.isOf(signed.cose());
  }

  @Override
  public synchronized LogEntry keep(LogEntry entry) {
    Stored body = new Stored(false, entry.signed());
    LogEntry kept = entryOf(entry.index(), Outlines.encode(entry), body);
    adopt(List.of(kept));
    if (index == null) {
      heldBytes += entry.length();
      if (heldBytes > MAX_HELD_BYTES) {
        tryTo(body::write);
      }
    }
    return kept;
  }

  @Override
  public synchronized LogEntry outlined(long at, byte[] outline) {
    return entryOf(at, outline, new Stored(true, null));
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // Equal entries may have different outlines.
  public synchronized void adopt(List<LogEntry> adopted) {
    if (index != null) {
      adopted.stream().filter(entry -> at(entry.index()) != entry).forEachOrdered(this::put);
      tryTo(this::write);
    }
  }

  private LogEntry entryOf(long at, byte[] outline, Stored body) {
    steps.incrementAndGet();
    LogEntry known = at(at);
    return known != null && Arrays.equals(Outlines.encode(known), outline)
        ? known
        : outlines.decode(at, outline, body);
  }

  private static boolean isSummarized(LogEntry entry) {
    return entry.body() instanceof Stored body && body.summarized;
  }

  private @Nullable LogEntry at(long at) {
    return at < 1 || at > entries.size() ? null : entries.get((int) at - 1);
  }

  /** False if earlier entries are missing. */
  private boolean put(LogEntry entry) {
    long before = entry.index() - 1;
    if (before < 0 || before > entries.size()) {
      return false;
    }
    entries.subList((int) before, entries.size()).clear();
    written = Math.min(written, entries.size());
    return entries.add(entry);
  }

  private void write() throws IOException {
    for (; index != null && written < entries.size(); written++) {
      LogEntry entry = entries.get(written);
      long offset = entry.body() instanceof Stored body ? body.write() : -1;
      ByteBuffer outline = ByteBuffer.wrap(Outlines.encode(entry));
      index.append(new IndexFrame(entry.index(), offset, isSummarized(entry), outline).encoded());
    }
  }

  private interface Write {
    void run() throws IOException;
  }

  private void tryTo(Write write) {
    try {
      write.run();
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.warn("release statements can't be written, and stay in the heap: {}", e.toString());
      }
      failing = true;
    }
  }

  /** Keeps bytes that were missing, if they are the entry's. */
  private synchronized boolean received(@Nullable LogEntry entry, byte[] bytes) {
    if (entry == null || !(entry.body() instanceof Stored body) || !entry.isOf(bytes)) {
      return false;
    }
    if (body.local(entry) == null) {
      body.unwritten = new SignedStatement(bytes);
      tryTo(
          () -> {
            long offset = body.write();
            if (index != null
                && entry.index() <= written
                && Objects.equals(entry, at(entry.index()))) {
              ByteBuffer none = ByteBuffer.allocate(0);
              index.append(new IndexFrame(entry.index(), offset, false, none).encoded());
            }
          });
    }
    return true;
  }

  /** The place of one statement's bytes. Guarded by the store. */
  private final class Stored implements LogEntry.Body {
    final boolean summarized;
    long offset = -1;
    @Nullable SignedStatement unwritten;

    Stored(boolean summarized, @Nullable SignedStatement unwritten) {
      this.summarized = summarized;
      this.unwritten = unwritten;
    }

    long write() throws IOException {
      if (unwritten != null) {
        offset = statements.append(unwritten.cose());
        unwritten = null;
      }
      return offset;
    }

    @Nullable SignedStatement local(LogEntry entry) {
      synchronized (StatementStore.this) {
        if (unwritten != null || offset < 0) {
          return unwritten;
        }
        try {
          byte[] bytes = statements.read(offset, entry.length());
          return entry.isOf(bytes) ? new SignedStatement(bytes) : null;
        } catch (IOException e) {
          return null;
        }
      }
    }

    @Override
    public SignedStatement read(LogEntry entry) {
      SignedStatement local = local(entry);
      if (local != null) {
        return local;
      }
      List<byte[]> fetched;
      try {
        fetched = source.apply(entry.index());
      } catch (RuntimeException e) {
        throw new MissingStatementException(entry.index(), String.valueOf(e.getMessage()));
      }
      if (fetched.isEmpty() || !received(entry, fetched.getFirst())) {
        throw new MissingStatementException(entry.index(), "the fleet has not returned it");
      }
      synchronized (StatementStore.this) {
        for (int i = 1; i < fetched.size(); i++) {
          var _ = received(at(entry.index() + i), fetched.get(i));
        }
      }
      return new SignedStatement(fetched.getFirst());
    }
  }
}
