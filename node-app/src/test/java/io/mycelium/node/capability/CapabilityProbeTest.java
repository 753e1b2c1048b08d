package io.mycelium.node.capability;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.capability.Capability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CapabilityProbeTest {
  private static Map<String, String> remedies(Path root, String... declared) {
    return new CapabilityProbe(root, "relative::" + root.resolve("bin"), "amd64")
        .probe(List.of(declared)).stream()
            .collect(Collectors.toMap(Capability::name, Capability::remedy));
  }

  private static void write(Path file, String text, String mode) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
  }

  @Test
  void probe_ofAnEmptyMachine_hasOnlyWhatIsDeclared(@TempDir Path root) {
    Map<String, String> remedies = remedies(root, "gpu", "k3s");

    assertThat(remedies.keySet().stream().filter(name -> "".equals(remedies.get(name))))
        .containsExactlyInAnyOrder("gpu", "k3s");
    assertThat(remedies.get("qemu"))
        .isEqualTo("qemu-system-x86_64 is not on the node's PATH: install qemu-system");
    assertThat(remedies.get("loop-devices"))
        .contains("/dev/loop-control does not exist", "losetup", "CAP_SYS_ADMIN");
  }

  @Test
  void probe_findsExecutableProgramsDevicesAndPrivileges(@TempDir Path root) throws IOException {
    write(root.resolve("bin/qemu-system-x86_64"), "", "rwx------");
    write(root.resolve("bin/losetup"), "", "rwx------");
    write(root.resolve("bin/nft"), "", "rw-------");
    write(root.resolve("dev/loop-control"), "", "rw-------");
    write(root.resolve("proc/self/status"), "CapPrm:\tffffff\nCapEff:\t001000\n", "rw-------");

    Map<String, String> remedies = remedies(root);

    assertThat(remedies).containsEntry("qemu", "").containsEntry("net-admin", "");
    assertThat(remedies.get("nftables")).contains("install nftables");
    assertThat(remedies.get("loop-devices")).startsWith("the node has no CAP_SYS_ADMIN");
  }
}
