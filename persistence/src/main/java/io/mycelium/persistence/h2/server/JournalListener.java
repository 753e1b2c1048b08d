package io.mycelium.persistence.h2.server;

import io.mycelium.persistence.h2.JournalEndpoint;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Supplier;
import org.h2.message.DbException;
import org.h2.server.TcpServer;

/** H2's server, which during an outage of the journal refuses each connection with the reason. */
final class JournalListener extends TcpServer {
  private final Supplier<Optional<String>> outage;

  JournalListener(Supplier<Optional<String>> outage) {
    this.outage = outage;
  }

  /** Called before a connection opens the database. */
  @Override
  public String checkKeyAndGetDatabaseName(String key) {
    String name = super.checkKeyAndGetDatabaseName(key);
    Optional<String> reason = outage.get();
    if (reason.isPresent()) {
      throw DbException.convert(new SQLException(reason.get(), JournalEndpoint.OUTAGE_STATE));
    }
    return name;
  }
}
