package io.mycelium.cli.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.persistence.postgres.PostgresUrl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The defaults of an address that a command is given. No server is contacted. */
final class JournalAddressTest {
  private final FleetDirectory fleet;

  JournalAddressTest(@TempDir Path root) {
    fleet = FleetDirectory.openOrFound(root, InstantSource.system(), new SecureRandom());
  }

  private String completed(String address) {
    return JournalSetup.settings(fleet.root(), "postgresql://fleet:word@" + address).toString();
  }

  @Test
  void newAddress_beyondLoopback_verifiesItsServer_unlessItSaysOtherwise() {
    assertThat(completed("db/fleet")).endsWith("?sslmode=verify-full");
    assertThat(completed("127.0.0.1,127.0.0.1.example/fleet")).endsWith("?sslmode=verify-full");
    assertThat(completed("db/fleet?sslmode=disable")).endsWith("?sslmode=disable");
    assertThat(completed("localhost,127.0.0.2,[::1]/fleet")).doesNotContain("sslmode");
  }

  @Test
  void storedAddress_keepsItsMode() throws IOException {
    Files.createDirectories(fleet.journal());
    PostgresUrl.parse("postgresql://fleet:word@db/fleet", Map.of())
        .write(FleetStore.connectionFile(fleet));

    assertThat(completed("db/fleet")).doesNotContain("sslmode");
    assertThat(completed("other/fleet")).endsWith("?sslmode=verify-full");
  }
}
