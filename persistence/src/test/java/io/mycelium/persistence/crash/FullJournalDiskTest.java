package io.mycelium.persistence.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.h2.H2Reader;
import io.mycelium.persistence.h2.Ledgers;
import io.mycelium.persistence.h2.server.JournalServer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("disks")
class FullJournalDiskTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int ENOUGH = 200;

  @TempDir private Path directory;

  @Test
  void journal_whoseDiskFillsAndIsFreed_saysNoSpaceThenContinuesAndLosesNothing()
      throws IOException {
    CutDisk.Made made = CutDisk.create(directory);
    assertThat(made.disk())
        .as("a full disk needs root, ext4 and a loop device: %s", made.obstacle())
        .isPresent();
    Acknowledged acknowledged = new Acknowledged();
    try (CutDisk disk = made.disk().orElseThrow();
        JournalServer server = JournalServer.start(disk.directory().resolve("journal"), 0);
        JournalReader reader = H2Reader.open(server.connectionFile());
        Ledgers ledgers = new Ledgers(Ledgers.h2(server.connectionFile()));
        Load load = new Load(ledgers, acknowledged::add)) {
      load.start();
      await().atMost(PATIENCE).until(() -> acknowledged.count() >= ENOUGH);
      Path filler = disk.directory().resolve("filler");
      fill(filler);
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThatThrownBy(reader::check).hasMessageContaining("no space"));

      int before = acknowledged.count();
      Files.delete(filler);
      await().atMost(PATIENCE).until(() -> acknowledged.count() >= before + ENOUGH);
      acknowledged.assertAllStored(server.connectionFile());
    }
  }

  private static void fill(Path file) {
    for (int bytes : new int[] {1 << 20, 1 << 10}) {
      assertThatThrownBy(
              () -> {
                try (OutputStream out =
                    Files.newOutputStream(
                        file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
                  while (true) {
                    out.write(new byte[bytes]);
                  }
                }
              })
          .isInstanceOf(IOException.class);
    }
  }
}
