package io.mycelium.distribution.file;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FolderForceTest {
  @ParameterizedTest
  @CsvSource({
    "Linux, 5.17.0, ext4, true",
    "Linux, 6.1.0-18-amd64, xfs, true",
    "Linux, 10.0, btrfs, true",
    "Linux, 5.15.0, ext4, false",
    "Linux, 5.4.0, ext4, false",
    "Linux, 6.1.0, virtiofs, false",
    "Linux, 6.1.0, overlay, false",
    "Mac OS X, 15.1, ext4, false"
  })
  void syncfs_isUsedOnlyWhereItIsDurableAndReportsErrors(
      String system, String version, String fileSystem, boolean safe) {
    assertThat(FolderForce.isSafe(system, version, fileSystem)).isEqualTo(safe);
  }

  @Test
  void syncfs_isAvoidedWhileMuchElseIsUnwritten() {
    String meminfo = "MemFree: 9 kB\nDirty:   20000 kB\nWriteback: 5600 kB\nWritebackTmp: 9 kB\n";
    assertThat(FolderForce.isCheaper(100, meminfo)).isTrue();
    assertThat(FolderForce.isCheaper(99, meminfo)).isFalse();
    assertThat(FolderForce.isCheaper(100, "")).isFalse();
  }
}
