package io.mycelium.persistence.h2.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.h2.H2Driver;
import io.mycelium.persistence.h2.JournalEndpoint;
import io.mycelium.persistence.plugin.JournalStores;
import java.nio.file.Path;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PasswordReplacementTest {
  @TempDir private Path folder;

  private static Consumer<String> killedAfter(int step) {
    AtomicInteger left = new AtomicInteger(step);
    return _ -> assertThat(left.decrementAndGet()).isPositive();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void replacement_killedAfterAStep_leavesAJournalThatOpens(int step) {
    try (JournalServer server = JournalServer.start(folder, 0);
        JournalStore store = JournalStores.open(server.connectionFile())) {
      store.records().swap("kind", "name", "", "kept");
      assertThatThrownBy(() -> server.replacePasswords(killedAfter(step)))
          .isInstanceOf(AssertionError.class);
    }

    try (JournalServer server = JournalServer.start(folder, 0);
        JournalStore store = JournalStores.open(server.connectionFile())) {
      Optional<String> pending = Secrets.in(folder).next();
      server.replacePasswords(_ -> {});
      assertThat(Optional.of(Secrets.in(folder).administrator())).isNotEqualTo(pending);
      assertThat(store.records().get("kind", "name")).isEqualTo("kept");
      assertThat(folder.resolve(Secrets.NEXT_FILE)).doesNotExist();
    }
  }

  @Test
  void replacement_refusesBothEarlierPasswords_andABackupOpens() {
    Path journal = folder.resolve("journal");
    try (JournalServer server = JournalServer.start(journal, 0)) {
      JournalEndpoint before = server.endpoint();
      String administrator = Secrets.in(journal).administrator();

      server.replacePasswords(_ -> {});

      Map.of(before.user(), before.password(), Secrets.ADMINISTRATOR_USER, administrator)
          .forEach(
              (user, password) ->
                  assertThatThrownBy(() -> H2Driver.connect(before.url(), user, password).close())
                      .isInstanceOf(SQLInvalidAuthorizationSpecException.class));
      server.backup(folder.resolve("backup"));
    }
    JournalServer.restore(folder.resolve("backup"), folder.resolve("restored"));
    JournalServer.start(folder.resolve("restored"), 0).close();
  }
}
