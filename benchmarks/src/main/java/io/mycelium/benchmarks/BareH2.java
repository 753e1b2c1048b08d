package io.mycelium.benchmarks;

import io.mycelium.persistence.h2.BareInserts;
import io.mycelium.persistence.h2.H2Driver;
import io.mycelium.persistence.h2.JournalEndpoint;
import io.mycelium.persistence.h2.server.JournalServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/** An H2 journal server in this process. */
final class BareH2 implements BareStore {
  private static final int PAGE = 500;

  private final JournalServer server;
  private final BareInserts inserts;
  private final Connection reads;

  BareH2(Path folder) {
    server = JournalServer.start(folder, 0);
    inserts = BareInserts.open(server.connectionFile());
    JournalEndpoint endpoint = server.endpoint();
    try {
      reads = H2Driver.connect(endpoint.url(), endpoint.user(), endpoint.password());
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public Path connectionFile() {
    return server.connectionFile();
  }

  @Override
  public void insert(String id, long sequenceNr, byte[] bytes) {
    inserts.insert(id, sequenceNr, bytes);
  }

  @Override
  public long read(String id) {
    long rows = 0;
    try (PreparedStatement select =
        reads.prepareStatement(
            "SELECT ORDERING, SEQUENCE_NR, SERIALIZER, MANIFEST, PREVIOUS, DIGEST, ENCODED"
                + " FROM JOURNAL.EVENTS WHERE PERSISTENCE_ID = ? AND SEQUENCE_NR BETWEEN ? AND ?")) {
      for (long from = 1; from == rows + 1; from += PAGE) {
        select.setString(1, id);
        select.setLong(2, from);
        select.setLong(3, from + PAGE - 1);
        try (ResultSet result = select.executeQuery()) {
          while (result.next()) {
            rows += result.getBytes("ENCODED").length > 0 ? 1 : 0;
          }
        }
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
    return rows;
  }

  @Override
  public void close() {
    inserts.close();
    server.close();
  }
}
