package io.mycelium.node.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.agent.resource.Resources;
import io.mycelium.machine.identity.WriteProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryWatchTest {
  private static final Resources.Sample ROOM = new Resources.Sample(0, 1, 2, 3);

  @Test
  void node_thatCannotWrite_offersNothingUntilItCan(@TempDir Path temp) throws IOException {
    // Root ignores permissions, but can't write below a file either.
    Path node = Files.createFile(temp.resolve("node"));
    DirectoryWatch watch = new DirectoryWatch(() -> WriteProbe.of(node), () -> ROOM);

    assertThat(watch.sample().memoryTotalBytes()).isZero();
    assertThat(watch.problem().orElseThrow()).contains(node + " can't be written");

    Files.delete(node);
    Files.createDirectory(node);

    assertThat(watch.problem()).isEmpty();
    assertThat(watch.sample()).isEqualTo(ROOM);
    assertThat(node).isEmptyDirectory();
  }

  @Test
  void node_withAFullDisk_isNotReady_butTakesTheTasksThatMayFreeIt() {
    DirectoryWatch watch =
        new DirectoryWatch(() -> Optional.of(new WriteProbe.Problem("full", true)), () -> ROOM);

    assertThat(watch.sample()).isEqualTo(ROOM);
    assertThat(watch.problem()).contains("full");
  }
}
