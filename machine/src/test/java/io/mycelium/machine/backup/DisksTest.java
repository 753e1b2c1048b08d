package io.mycelium.machine.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DisksTest {
  private final Path sys;
  private final Disks disks;

  DisksTest(@TempDir Path sys) {
    this.sys = sys;
    this.disks = new Disks(sys);
  }

  private void link(String name, Path target) throws IOException {
    Files.createDirectories(sys.resolve(name).resolveSibling(""));
    Files.createSymbolicLink(sys.resolve(name), target);
  }

  private Path partition(String disk, String name, String number) throws IOException {
    Path folder = Files.createDirectories(sys.resolve("devices/" + disk + "/" + name));
    Files.createFile(folder.resolve("partition"));
    link("dev/block/" + number, folder);
    link("class/block/" + name, folder);
    return folder;
  }

  @Test
  void partitionsVolumesAndSubvolumes_areOnTheDisksBelowThem() throws IOException {
    var _ = partition("one", "one1", "8:1");
    link("devices/dm-0/slaves/one2", partition("one", "one2", "8:2"));
    link("devices/dm-0/slaves/two1", partition("two", "two1", "259:256"));
    link("dev/block/254:0", sys.resolve("devices/dm-0"));

    assertThat(disks.of(0x801, "ext4", "/dev/root")).containsExactly("one");
    assertThat(disks.of(0x802, "ext4", "/dev/one2")).containsExactly("one");
    assertThat(disks.of(0x110300, "xfs", "/dev/root")).containsExactly("two");
    assertThat(disks.of(0xfe00, "ext4", "/dev/mapper/both"))
        .containsExactlyInAnyOrder("one", "two");
    assertThat(disks.of(41, "btrfs", "/dev/one1")).containsExactly("one");
  }

  @Test
  void fileSystemsWithoutADevice_areApart_unlessTheyShareAPool() throws IOException {
    assertThat(disks.of(41, "zfs", "tank/fleet")).isEqualTo(disks.of(42, "zfs", "tank/backups"));
    assertThat(disks.of(41, "zfs", "tank")).isNotEqualTo(disks.of(42, "zfs", "spare"));
    assertThat(disks.of(41, "tmpfs", "tmpfs")).isNotEqualTo(disks.of(42, "tmpfs", "tmpfs"));
  }
}
