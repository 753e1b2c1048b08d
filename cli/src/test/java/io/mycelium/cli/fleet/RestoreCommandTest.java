package io.mycelium.cli.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.cli.RootCommand;
import io.mycelium.distribution.Digest;
import io.mycelium.machine.backup.FleetBackup;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.persistence.h2.server.JournalServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RestoreCommandTest {

  @Test
  void restore_ofABackupWithoutASealedFile_namesTheSealedFolder(@TempDir Path temp)
      throws IOException {
    SecureRandom random = new SecureRandom();
    FleetDirectory fleet =
        FleetDirectory.openOrFound(temp.resolve("fleet"), InstantSource.system(), random);
    fleet.admit("node-1", InstantSource.system(), random);
    JournalServer.start(fleet.journal(), 0).close();
    byte[] none = new byte[0];
    Seal seal = new Seal(Digest.of(none), 0, 0, 1, 1, none, Instant.EPOCH, none, none);
    try (FleetStore store = FleetStore.open(fleet.root())) {
      SealLog log = new SealLog(store.reader());
      var _ = log.append(log.current(), seal, store.events(), Instant.EPOCH);
    }

    assertThat(restored(fleet, temp.resolve("without")))
        .contains("1 sealed files are not in the backup", "journal.sealed-folder");

    Files.write(Files.createDirectories(fleet.archives()).resolve(seal.name()), none);
    assertThat(restored(fleet, temp.resolve("with"))).doesNotContain("sealed");
  }

  private static String restored(FleetDirectory fleet, Path target) {
    Path backup = Path.of(target + ".backup");
    FleetBackup.ofStopped(fleet.root(), backup, _ -> {});
    String[] words = {"restore", backup.toString(), "--data", target.toString()};
    StringWriter output = new StringWriter();
    PrintWriter both = new PrintWriter(output, true);
    int code = RootCommand.commandLineFor(words).setOut(both).setErr(both).execute(words);
    assertThat(code).as(output.toString()).isZero();
    return output.toString();
  }
}
