package io.mycelium.persistence.h2;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.persistence.h2.server.JournalServer;
import java.nio.file.Path;
import java.sql.SQLException;
import org.h2.api.ErrorCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class H2DialectTest {
  @Test
  void aClosedDatabase_needsTheWarden_onlyIfItsServerIsGone(@TempDir Path directory) {
    SQLException closed = new SQLException("closed", "90098", ErrorCode.DATABASE_IS_CLOSED);
    H2Dialect dialect;
    try (JournalServer server = JournalServer.start(directory, 0)) {
      dialect = H2Dialect.ofNode(server.connectionFile());

      assertThat(dialect.unavailable("answer", closed).needsWarden()).isFalse();
    }
    assertThat(dialect.unavailable("answer", closed).needsWarden()).isTrue();
  }
}
