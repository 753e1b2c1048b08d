package io.mycelium.audit.saved;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A view that answers from memory and has one saved copy. The first query loads the copy, so a node
 * that gets no queries holds no content.
 */
public abstract class MemoryView<V extends Fold> implements SavedView {
  /** A save reads for this long, and then lets waiting queries in. */
  protected static final Duration TURN = Duration.ofSeconds(1);

  /** At most this often, a query checks for a changed basis and for a newer copy. */
  private static final Duration REFRESH_EVERY = Duration.ofSeconds(30);

  private final SavedFile file;
  private final InstantSource clock;
  private final Duration idle;

  /** Fair, so that every caller gets a turn while the content is built. */
  private final ReentrantLock lock = new ReentrantLock(true);

  /** Null while the content is not in memory. */
  private @Nullable ViewReader<V> reader;

  private @Nullable Instant askedAt;
  private @Nullable Instant refreshedAt;
  private volatile Borrowing borrowing = Borrowing.NONE;

  /** A view of the file's journal, which may be dropped after {@code idle} without a query. */
  protected MemoryView(SavedFile file, InstantSource clock, Duration idle) {
    this.file = file;
    this.clock = clock;
    this.idle = idle;
  }

  /** The content before the first event. */
  protected abstract V empty();

  /** Reads the content that {@link Fold#write} wrote. */
  protected abstract V load(SavedInput in);

  /** Runs a query while no other runs. The query reads the new events itself. */
  protected final <T> T query(Function<ViewReader<V>, T> query) {
    lock.lock();
    try {
      Instant now = clock.instant();
      askedAt = now;
      if (refreshedAt == null
          || Duration.between(refreshedAt, now).abs().compareTo(REFRESH_EVERY) >= 0) {
        refresh();
        refreshedAt = now;
      }
      return query.apply(open());
    } finally {
      lock.unlock();
    }
  }

  /** Lets queries fetch the copy of another member. */
  public final void borrowFrom(Borrowing others) {
    borrowing = others;
  }

  private void refresh() {
    dropIfOutdated();
    long reached = reader == null ? file.index() : reader.position().index();
    long wanted = reached + borrowing.minGain();
    if (borrowing.lendersAfter(reached).stream().anyMatch(other -> file.borrow(other, wanted))) {
      reader = null;
    }
  }

  private void dropIfOutdated() {
    if (reader != null && !file.isCurrent(reader.position())) {
      reader = null;
    }
  }

  /** Within a query: saves the content if it is at least this many events ahead of its copy. */
  protected final void saveIfAhead(long events) {
    if (reader != null && reader.unsavedEvents() >= events && file.isCurrent(reader.position())) {
      reader.saveTo(file);
    }
  }

  /** Frees the memory of a content that is not in use. */
  public final void dropIfIdle() {
    if (lock.tryLock()) {
      try {
        if (askedAt == null || Duration.between(askedAt, clock.instant()).compareTo(idle) >= 0) {
          reader = null;
        }
      } finally {
        lock.unlock();
      }
    }
  }

  @Override
  public final long savedIndex() {
    return file.index();
  }

  @Override
  public final void save() {
    try {
      boolean saved;
      do {
        saved = saveAtEnd();
      } while (!saved);
    } finally {
      dropIfIdle();
    }
  }

  /** Takes one turn; returns whether it has reached the end of the feed and saved. */
  private boolean saveAtEnd() {
    lock.lock();
    try {
      dropIfOutdated();
      ViewReader<V> open = open();
      boolean atEnd = open.readFor(TURN, clock);
      if (atEnd) {
        open.saveTo(file);
      }
      return atEnd;
    } finally {
      lock.unlock();
    }
  }

  private ViewReader<V> open() {
    if (reader == null || !file.isInLog(reader.position())) {
      // The old content is garbage before the copy is loaded.
      reader = null;
      SavedFile.Saved<V> from =
          file.read(this::load).orElseGet(() -> new SavedFile.Saved<>(file.start(), empty()));
      reader = new ViewReader<>(file.journal(), from);
    }
    return reader;
  }
}
