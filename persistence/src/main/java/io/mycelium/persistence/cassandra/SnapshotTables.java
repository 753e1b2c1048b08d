package io.mycelium.persistence.cassandra;

import com.datastax.oss.driver.api.core.cql.Row;
import io.mycelium.distribution.Digest;
import io.mycelium.persistence.SnapshotStore;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/**
 * Snapshots, cut into chunks. The row that lists a snapshot is written last and holds the digest of
 * all chunks, so an incomplete snapshot is never returned.
 */
final class SnapshotTables implements SnapshotStore {
  private static final int CHUNK_BYTES = 512 * 1024;
  private static final String OF_SNAPSHOT = " WHERE id = ? AND sequence_nr = ?";

  private final Cql cql;

  SnapshotTables(Cql cql) {
    this.cql = cql;
  }

  @Override
  public void save(Snapshot snapshot) {
    SnapshotMetadata metadata = snapshot.metadata();
    byte[] bytes = snapshot.bytes();
    ByteBuffer digest = ByteBuffer.wrap(Digest.of(bytes).bytes());
    for (int at = 0; at < bytes.length; at += CHUNK_BYTES) {
      cql.rows(
          "INSERT INTO mycelium.snapshot_chunks (id, sequence_nr, digest, chunk, bytes) VALUES (?, ?, ?, ?, ?)",
          metadata.persistenceId(),
          metadata.sequenceNr(),
          digest,
          at / CHUNK_BYTES,
          ByteBuffer.wrap(bytes, at, Math.min(CHUNK_BYTES, bytes.length - at)));
    }
    cql.rows(
        "INSERT INTO mycelium.snapshots (id, sequence_nr, created_ms, serializer, manifest, digest)"
            + " VALUES (?, ?, ?, ?, ?, ?)",
        metadata.persistenceId(),
        metadata.sequenceNr(),
        metadata.timestamp(),
        snapshot.serializer(),
        snapshot.manifest(),
        digest);
  }

  @Override
  public Optional<Snapshot> latest(String persistenceId, SnapshotSelectionCriteria criteria) {
    for (Row listed : matching(persistenceId, criteria)) {
      long sequenceNr = listed.getLong("sequence_nr");
      byte[] digest = Cql.bytes(listed, "digest");
      byte[] bytes = content(persistenceId, sequenceNr, digest);
      if (Arrays.equals(Digest.of(bytes).bytes(), digest)) {
        return Optional.of(
            new Snapshot(
                SnapshotMetadata.apply(persistenceId, sequenceNr, listed.getLong("created_ms")),
                listed.getInt("serializer"),
                Cql.text(listed, "manifest"),
                bytes));
      }
    }
    return Optional.empty();
  }

  private byte[] content(String id, long sequenceNr, byte[] digest) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (int chunk = 0; bytes.size() == chunk * CHUNK_BYTES; chunk++) {
      cql.rows(
              "SELECT bytes FROM mycelium.snapshot_chunks"
                  + OF_SNAPSHOT
                  + " AND digest = ? AND chunk = ?",
              id,
              sequenceNr,
              ByteBuffer.wrap(digest),
              chunk)
          .forEach(row -> bytes.writeBytes(Cql.bytes(row, "bytes")));
    }
    return bytes.toByteArray();
  }

  @Override
  public void delete(String persistenceId, SnapshotSelectionCriteria criteria) {
    for (Row listed : matching(persistenceId, criteria)) {
      long sequenceNr = listed.getLong("sequence_nr");
      cql.rows("DELETE FROM mycelium.snapshot_chunks" + OF_SNAPSHOT, persistenceId, sequenceNr);
      cql.rows("DELETE FROM mycelium.snapshots" + OF_SNAPSHOT, persistenceId, sequenceNr);
    }
  }

  /** Newest first. */
  private List<Row> matching(String id, SnapshotSelectionCriteria criteria) {
    return cql
        .rows(
            "SELECT sequence_nr, created_ms, serializer, manifest, digest FROM mycelium.snapshots"
                + " WHERE id = ? AND sequence_nr >= ? AND sequence_nr <= ? ORDER BY sequence_nr DESC",
            id,
            criteria.minSequenceNr(),
            criteria.maxSequenceNr())
        .stream()
        .filter(row -> row.getLong("created_ms") >= criteria.minTimestamp())
        .filter(row -> row.getLong("created_ms") <= criteria.maxTimestamp())
        .toList();
  }
}
