package io.mycelium.persistence.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.persistence.Done;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.StoreContract;
import io.mycelium.persistence.Stub;
import io.mycelium.persistence.plugin.JournalStores;
import io.mycelium.runtime.event.Openness;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("postgresql")
@SuppressWarnings("NullAway.Init")
class PostgresStoreTest extends StoreContract {
  @TempDir private static Path directory;
  private static PostgresSettings settings;
  private static JournalStore store;
  private static int port;

  @BeforeAll
  static void start() throws IOException {
    open(PostgresServer.shared().port());
  }

  /** Opens a new journal of the shared server through this port. */
  static void open(int through) {
    port = through;
    settings = PostgresServer.settings(PostgresServer.shared().newJournal());
    at(port).write(directory.resolve("connection"));
    store = JournalStores.open(directory.resolve("connection"));
  }

  private static PostgresSettings at(int port) {
    return new PostgresSettings(
        new PostgresAddress(
            "fleet", List.of("127.0.0.1:" + port), "fleet", settings.address().parameters()),
        settings.password());
  }

  @AfterAll
  static void stop() {
    store.close();
  }

  @Override
  protected JournalStore store() {
    return store;
  }

  @Override
  protected Path connectionFile() {
    return directory.resolve("connection");
  }

  @Override
  protected int port() {
    return port;
  }

  @Override
  protected void redirect(int other, Path connectionFile) {
    at(other).write(connectionFile);
  }

  @Test
  void append_withTextThatTheDatabaseRefuses_failsAlone() {
    List<CompletableFuture<Done>> writes =
        Stream.of("a", "b", "\0", "c")
            .map(
                name ->
                    store.events().append(events(prefix + name, 1, 1, "first"), Openness.OPENED))
            .toList();

    assertThat(writes.stream().map(StoreContract::outcome))
        .containsExactly("stored", "stored", "JournalUnavailableException", "stored");
  }

  @Test
  void index_ofAnArchivedLastEvent_isNotUsedAgain() {
    store.events().append(events(prefix + "a", 1, 1, "first"), Openness.CLOSED).join();
    long last = store.reader().lastIndex();
    assertThat(store.events().archive(new Stub(prefix + "a", 1, new byte[0]))).isTrue();

    store.events().append(events(prefix + "b", 1, 1, "first"), Openness.CLOSED).join();

    assertThat(store.reader().lastIndex()).isEqualTo(last + 1);
  }
}
