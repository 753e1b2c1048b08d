package io.mycelium.machine.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.audit.proof.SealedFiles;
import io.mycelium.distribution.Digest;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SealedGapsTest {

  private static Seal seal(String text) {
    byte[] none = new byte[0];
    Digest digest = Digest.of(text.getBytes(StandardCharsets.UTF_8));
    return new Seal(digest, text.length(), 0, 7, 7, none, Instant.EPOCH, none, none);
  }

  private static void write(Path file, String text) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
  }

  @Test
  void sealedFiles_thatABackupLacks_comeFromTheirStoredCopies_orAreNamed(@TempDir Path temp)
      throws IOException {
    SecureRandom random = new SecureRandom();
    FleetDirectory fleet =
        FleetDirectory.openOrFound(temp.resolve("fleet"), InstantSource.system(), random);
    fleet.admit("node-1", InstantSource.system(), random);
    for (String text : List.of("moved", "damaged", "rotten")) {
      Path stored = SharedCopy.storedPaths(fleet, seal(text).digest()).getFirst();
      write(stored, text.replace("rotten", "ROTTEN"));
    }
    write(fleet.archives().resolve(seal("good").name()), "good");
    write(fleet.archives().resolve(seal("damaged").name()), "DAMAGED");
    write(fleet.archives().resolve(seal("rotten").name()), "ROTTEN");
    write(temp.resolve(seal("outside").name()), "outside");

    SealedGaps first = backUp(fleet, temp.resolve("first"));
    assertThat(first.absent()).hasSize(4);
    assertThat(first.putBack()).isTrue();

    SealedGaps second = backUp(fleet, temp.resolve("second"));
    assertThat(second.putBack()).isFalse();
    assertThat(second.omissions())
        .satisfiesExactly(
            line -> assertThat(line).startsWith("2 sealed").contains(seal("rotten").name()),
            line -> assertThat(line).startsWith("1 sealed").contains(seal("outside").name()));
  }

  private static SealedGaps backUp(FleetDirectory fleet, Path file) throws IOException {
    var _ =
        FleetBackup.write(
            fleet, journal -> PrivateFiles.write(journal, "a journal"), file, true, _ -> {});
    return SealedGaps.of(
        fleet,
        file,
        Stream.of("good", "moved", "damaged", "rotten", "lost", "outside")
            .map(SealedGapsTest::seal)
            .toList(),
        SealedFiles.in(List.of(fleet.archives(), file.resolveSibling(""))));
  }
}
