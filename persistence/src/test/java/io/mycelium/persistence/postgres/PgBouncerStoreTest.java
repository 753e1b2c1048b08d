package io.mycelium.persistence.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.persistence.JournalLogin;
import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract through a pooler that gives each transaction another connection. */
@Tag("postgresql")
final class PgBouncerStoreTest extends PostgresStoreTest {
  @BeforeAll
  static void reopen() throws IOException {
    stop();
    open(PostgresServer.shared().pooler());
  }

  @Test
  void password_isCheckedButNotChangedThroughThePooler() {
    JournalLogin login = new PostgresLogin(connectionFile());

    assertThat(login.accepts("fleet")).isTrue();
    assertThat(login.accepts("wrong")).isFalse();
    assertThatThrownBy(login::requireChangeable)
        .hasMessageContaining("is a pooler")
        .hasMessageContaining("--password-file");
    assertThatThrownBy(
            () ->
                new Connector(PostgresSettings.read(connectionFile()).orElseThrow().address())
                    .connect("wrong"))
        .hasMessageContaining("PostgreSQL runs behind this pooler");
  }
}
