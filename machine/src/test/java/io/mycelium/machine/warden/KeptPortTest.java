package io.mycelium.machine.warden;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KeptPortTest {
  private final List<Path> movedFrom = new ArrayList<>();

  private int portAtStart(Path root) {
    KeptPort.dropIfCopied(root, movedFrom::add);
    return new KeptPort(root, "node-1").read();
  }

  @Test
  void port_staysWithAMovedDirectory_butNotWithACopy(@TempDir Path temp) throws IOException {
    Path original = temp.resolve("original");
    Path copy = temp.resolve("copy");
    new KeptPort(original, "node-1").keep(4711);
    assertThat(portAtStart(original)).isEqualTo(4711);
    Files.createDirectories(copy.resolve("ports"));
    for (String file : List.of("ports/node-1", "ports/directory.path")) {
      Files.copy(original.resolve(file), copy.resolve(file));
    }

    assertThat(KeptPort.original(copy)).contains(original.toRealPath());
    assertThat(portAtStart(copy)).isZero();
    assertThat(KeptPort.original(copy)).as("after its start").contains(original.toRealPath());
    assertThat(KeptPort.original(original)).isEmpty();
    assertThat(portAtStart(Files.createSymbolicLink(temp.resolve("link"), original)))
        .isEqualTo(4711);
    assertThat(portAtStart(Files.move(original, temp.resolve("moved")))).isEqualTo(4711);
    assertThat(movedFrom).containsExactly(temp.toRealPath().resolve("original"));
    assertThat(KeptPort.original(copy)).isEmpty();
  }
}
