package io.mycelium.cli.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.machine.identity.FleetDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupOmissionsTest {
  @Test
  void neverIncluded_namesTheDataOfK3s_whereThereIsSome(@TempDir Path root) throws IOException {
    FleetDirectory fleet =
        FleetDirectory.openOrFound(root, InstantSource.system(), new SecureRandom());
    assertThat(BackupCommand.neverIncluded(root, true)).noneMatch(line -> line.contains("k3s"));

    Path data = Files.createDirectories(fleet.node("node-1").resolve("k3s/data"));

    assertThat(BackupCommand.neverIncluded(root, true))
        .anyMatch(line -> line.contains("k3s in " + data));
  }

  @Test
  void neverIncluded_saysWhichVolumesCanBeExported(@TempDir Path root) {
    assertThat(BackupCommand.neverIncluded(root, true))
        .filteredOn(line -> line.contains("volume export"))
        .singleElement()
        .asString()
        .contains("replicated volumes");
  }
}
