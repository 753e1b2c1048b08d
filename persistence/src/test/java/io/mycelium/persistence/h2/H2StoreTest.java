package io.mycelium.persistence.h2;

import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.StoreContract;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

class H2StoreTest extends StoreContract {
  @TempDir private static Path directory;
  private static JournalServer server;
  private static JournalStore store;

  @BeforeAll
  static void start() {
    server = JournalServer.start(directory, 0);
    store = JournalStores.open(server.connectionFile());
  }

  @AfterAll
  static void stop() {
    store.close();
    server.close();
  }

  @Override
  protected JournalStore store() {
    return store;
  }

  @Override
  protected int port() {
    return server.endpoint().port();
  }

  @Override
  protected void redirect(int port, Path connectionFile) {
    new JournalEndpoint(port, server.endpoint().user(), server.endpoint().password())
        .write(connectionFile);
  }

  @Override
  protected Path connectionFile() {
    return server.connectionFile();
  }
}
