package io.mycelium.persistence.cassandra;

import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.StoredRow;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * One row of the feed: the reservations within a range of indexes.
 *
 * <p>INVARIANT: each page begins right after the one before, and lies within one bucket.
 */
record FeedPage(long first, long last, List<Reservation> reservations) {
  /** The indexes of one partition of the feed. */
  static final long BUCKET_SIZE = 100_000;

  /** Consecutive indexes for consecutive events of one entity, which may never be stored. */
  record Reservation(long index, String id, long sequenceNr, int count) {
    static Reservation of(StoredRow row) {
      return new Reservation(row.ordering(), row.persistenceId(), row.sequenceNr(), 1);
    }

    long lastIndex() {
      return index + count - 1;
    }

    long lastSequenceNr() {
      return sequenceNr + count - 1;
    }
  }

  static long bucket(long index) {
    return (index - 1) / BUCKET_SIZE;
  }

  /** The last index in the bucket of this one. */
  static long bucketEnd(long index) {
    return (bucket(index) + 1) * BUCKET_SIZE;
  }

  ByteBuffer encoded() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      for (Reservation each : reservations) {
        out.writeLong(each.index());
        out.writeUTF(each.id());
        out.writeLong(each.sequenceNr());
        out.writeInt(each.count());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  static FeedPage decode(long first, long last, byte[] bytes) {
    List<Reservation> reservations = new ArrayList<>();
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      while (in.available() > 0) {
        reservations.add(new Reservation(in.readLong(), in.readUTF(), in.readLong(), in.readInt()));
      }
    } catch (IOException e) {
      throw new JournalUnavailableException("the feed is damaged at index " + first, e);
    }
    return new FeedPage(first, last, reservations);
  }
}
