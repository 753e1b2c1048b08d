package io.mycelium.audit.proof;

import io.mycelium.distribution.Digest;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Reads all leaves of the feed in order: those of stored events, and of archived ones from the
 * {@link ArchiveLog}. A read that fails can be repeated.
 */
final class FeedCursor {
  /** Small, because one event may have up to a megabyte. */
  static final int PAGE = 250;

  private final JournalReader journal;
  private final ArchiveLog archives;
  private final MessageDigest sha256 = Digest.sha256();
  private final Queue<StoredRow> rows = new ArrayDeque<>();
  private final Queue<Run> archived = new PriorityQueue<>(Comparator.comparingLong(Run::index));
  private long position;
  private boolean lastPage;

  /** The unread leaves of a part; they are loaded when the cursor reaches the first. */
  private record Run(long index, ArchiveLog.Part part, @Nullable ByteBuffer leaves) {}

  FeedCursor(JournalReader journal) {
    this(journal, 0);
  }

  /** A cursor that begins after an index. */
  FeedCursor(JournalReader journal, long after) {
    this.position = after;
    this.journal = journal;
    this.archives = new ArchiveLog(journal);
  }

  /** The next leaf, or null at the end of the feed. A later call continues from there. */
  @Nullable Leaf next() {
    return next(journal::eventsAfter);
  }

  /** The same, with this read of the journal's feed if it needs a page. */
  @Nullable Leaf next(JournalReader.Feed feed) {
    if (rows.isEmpty() && (lastPage || !readPage(feed))) {
      lastPage = false;
      return null;
    }
    Leaf leaf = archivedBefore(rows.element().ordering());
    leaf = leaf == null ? Leaf.of(rows.remove(), sha256) : leaf;
    position = leaf.index();
    return leaf;
  }

  /** Goes on after an index that is not before the last leaf, with the feed as it is then. */
  void skipTo(long index) {
    position = index;
    rows.clear();
    lastPage = false;
  }

  private boolean readPage(JournalReader.Feed feed) {
    List<StoredRow> page = feed.after(position, "", PAGE);
    if (page.isEmpty()) {
      return false;
    }
    // INVARIANT: after the page. Leaves are recorded before their events are deleted.
    archives.newParts().stream()
        .filter(part -> part.lastIndex() > position)
        .forEach(part -> archived.add(new Run(part.firstIndex(), part, null)));
    rows.addAll(page);
    lastPage = page.size() < PAGE;
    return true;
  }

  private @Nullable Leaf archivedBefore(long index) {
    for (Run run = archived.peek(); run != null && run.index() < index; run = archived.peek()) {
      ByteBuffer leaves = run.leaves() == null ? archives.leaves(run.part()) : run.leaves();
      archived.remove();
      if (leaves.hasRemaining()) {
        Leaf leaf = Leaf.read(leaves);
        if (leaves.hasRemaining()) {
          archived.add(new Run(leaves.getLong(leaves.position()), run.part(), leaves));
        }
        if (leaf.index() > position) {
          return leaf;
        }
      }
    }
    return null;
  }
}
