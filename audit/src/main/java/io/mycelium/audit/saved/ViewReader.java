package io.mycelium.audit.saved;

import io.mycelium.persistence.FeedScan;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.time.Duration;
import java.time.InstantSource;

/**
 * Feeds the content of a view with the events after its position. After a failure, the next read
 * continues with the event that failed. Not thread-safe.
 */
public final class ViewReader<V extends Fold> {
  /** The events per read; each may hold an input or a result of up to 64 KiB. */
  private static final int PAGE = 500;

  private final JournalReader journal;
  private final V content;
  private SavedFile.Position position;
  private long savedIndex;
  private long unsavedEvents;

  /** A reader that continues a saved content, or an empty one at {@link SavedFile#start}. */
  public ViewReader(JournalReader journal, SavedFile.Saved<V> from) {
    this.journal = journal;
    this.content = from.content();
    this.position = from.position();
    this.savedIndex = position.index();
  }

  /** The content, as far as it has been read. */
  public V content() {
    return content;
  }

  SavedFile.Position position() {
    return position;
  }

  /** The number of the events that were folded since the content was loaded or saved. */
  long unsavedEvents() {
    return unsavedEvents;
  }

  /** How far the index has moved since the content was loaded or saved. */
  public long unsavedIndexes() {
    return position.index() - savedIndex;
  }

  /** Reads to the end of the feed, and runs an action after each event. */
  public void readToEnd(Runnable afterEvent) {
    boolean more;
    do {
      more = readPage(afterEvent);
    } while (more);
  }

  /** Reads at least one page, and begins none after the limit; returns whether the feed ended. */
  public boolean readFor(Duration limit, InstantSource clock) {
    long endMs = clock.millis() + limit.toMillis();
    boolean more;
    do {
      more = readPage(() -> {});
    } while (more && clock.millis() < endMs);
    return !more;
  }

  /** Returns whether more events may follow. */
  private boolean readPage(Runnable afterEvent) {
    FeedScan scan = FeedScan.following(journal, position.index(), content.idPrefix(), PAGE);
    for (StoredRow row : scan.rows()) {
      content.add(row);
      position = position.after(row);
      unsavedEvents++;
      afterEvent.run();
    }
    content.trim();
    // Passes the events of other entities, so that they are not searched again.
    if (scan.position() > position.index()) {
      for (StoredRow row : journal.eventsAfter(scan.position() - 1, 1)) {
        position = row.ordering() == scan.position() ? position.after(row) : position;
      }
    }
    return scan.rows().size() == PAGE;
  }

  /** Writes the content with its position. */
  public void saveTo(SavedFile file) {
    file.write(position, content::write);
    savedIndex = position.index();
    unsavedEvents = 0;
  }
}
