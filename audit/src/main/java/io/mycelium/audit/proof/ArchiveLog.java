package io.mycelium.audit.proof;

import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.EventFormatException;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.runtime.event.EventType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the entity that records which events were moved into which archive file. */
public final class ArchiveLog {
  /** The id of that entity. */
  public static final String ID = "Archive|log";

  static final EventCodec<Moved> EVENTS = EventCodec.of(Moved.class);

  /** The most leaves of one event; a multiple of {@link FeedCursor#PAGE}. */
  static final int MAX_LEAVES = 2_000;

  private static final Logger LOG = LoggerFactory.getLogger(ArchiveLog.class);
  private static final Pattern FILE = Pattern.compile("[\\w-]{1,100}\\.export");
  private static final int PAGE = 50;

  private final JournalReader journal;
  private long read;

  /**
   * Events are about to leave the store.
   *
   * @param file the name of the archive that holds them
   * @param leaves their leaves, concatenated in the order of the feed
   */
  @EventType(name = "archive.moved", version = 1)
  public record Moved(String file, byte[] leaves) {
    /** Refuses a path, and a part of a leaf. */
    public Moved {
      if (!FILE.matcher(file).matches() || leaves.length == 0 || leaves.length % Leaf.BYTES != 0) {
        throw new IllegalArgumentException("not a file name with leaves: " + file);
      }
    }
  }

  /** One {@link Moved} without its leaves: its sequence number and the indexes that it spans. */
  record Part(long number, String file, long firstIndex, long lastIndex) {}

  ArchiveLog(JournalReader journal) {
    this.journal = journal;
  }

  /** The parts that were added since the last call. */
  List<Part> newParts() {
    List<Part> parts = new ArrayList<>();
    long last = read;
    List<StoredRow> page;
    do {
      page = journal.events(ID, last + 1, Long.MAX_VALUE, PAGE);
      for (StoredRow row : page) {
        last = row.sequenceNr();
        try {
          Moved moved = decode(row);
          ByteBuffer leaves = ByteBuffer.wrap(moved.leaves());
          long lastIndex = leaves.getLong(leaves.limit() - Leaf.BYTES);
          parts.add(new Part(last, moved.file(), leaves.getLong(0), lastIndex));
        } catch (EventFormatException e) {
          // The event's leaves are then missing, and verification names the event.
          LOG.debug("{} is not readable", row, e);
        }
      }
    } while (page.size() == PAGE);
    read = last;
    return parts;
  }

  /** The leaves of a part. */
  ByteBuffer leaves(Part part) {
    List<StoredRow> rows = journal.events(ID, part.number(), part.number(), 1);
    return ByteBuffer.wrap(rows.isEmpty() ? new byte[0] : decode(rows.getFirst()).leaves());
  }

  private static Moved decode(StoredRow row) {
    return EVENTS.decode(row.envelope().payload());
  }
}
