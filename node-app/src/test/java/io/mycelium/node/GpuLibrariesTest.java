package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's command that collects a GPU's driver, on a folder of empty files. */
final class GpuLibrariesTest {
  private static final List<String> DRIVER =
      List.of(
          "libcuda.so.1",
          "libnvcuvid.so.1",
          "libnvoptix.so.1",
          "libEGL_nvidia.so.0",
          "libGLX_nvidia.so.0",
          "libGLESv2_nvidia.so.2",
          "libnvidia-ml.so.1");

  @Test
  void command_copiesTheDriver_andNoLibraryThatAnImageBrings(@TempDir Path temp) throws Exception {
    Path system = Files.createDirectory(temp.resolve("system"));
    Path copies = Files.createDirectory(temp.resolve("copies"));
    for (String name : DRIVER) {
      Files.createFile(system.resolve(name));
    }
    Files.createFile(system.resolve("libcudart.so.12"));
    Files.createFile(system.resolve("libEGL.so.1"));
    String command =
        Files.readAllLines(Rooms.ROOT.resolve("docs/authors/devices.md")).stream()
            .filter(line -> line.strip().startsWith("cp -a "))
            .findFirst()
            .orElseThrow()
            .replace("/usr/lib/x86_64-linux-gnu", "system")
            .replace("/opt/nvidia-driver", "copies");

    assertThat(new BareShell(temp).done(List.of("bash", "-c", command))).isEmpty();

    assertThat(copies.toFile().list()).containsExactlyInAnyOrderElementsOf(DRIVER);
  }
}
