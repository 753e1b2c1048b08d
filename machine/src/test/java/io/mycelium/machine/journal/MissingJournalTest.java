package io.mycelium.machine.journal;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.persistence.JournalSpace.Owner;
import io.mycelium.persistence.postgres.PostgresUrl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A fleet that has run, and has lost its journal or the address of it, gets no empty one. */
final class MissingJournalTest {
  private final FleetDirectory fleet;

  MissingJournalTest(@TempDir Path root) throws IOException {
    fleet = FleetDirectory.openOrFound(root, InstantSource.system(), new SecureRandom());
    Files.createFile(Files.createDirectories(fleet.node("node-1")).resolve("releases.seen"));
  }

  private void startOn(Optional<Owner> owner) {
    JournalStart.requireOwner(
        owner,
        Optional.of(fleet),
        Optional.empty(),
        PostgresUrl.parse("postgresql://fleet:word@127.0.0.1/fleet", Map.of()));
  }

  @Test
  void start_acceptsOnlyADatabaseWithTheWholeJournal() {
    assertThatThrownBy(() -> startOn(Optional.empty()))
        .hasMessageContainingAll("does not hold this fleet's journal", "a new directory");
    assertThatThrownBy(() -> startOn(Optional.of(new Owner(fleet.fleet(), false))))
        .hasMessageContaining("does not hold this fleet's journal");
    assertThatCode(() -> startOn(Optional.of(new Owner(fleet.fleet(), true))))
        .doesNotThrowAnyException();
  }

  @Test
  void migration_isRefused() {
    assertThatThrownBy(() -> JournalMigration.run(fleet.root(), JournalMigration.EMBEDDED, _ -> {}))
        .hasMessageContaining("has no journal");
  }
}
