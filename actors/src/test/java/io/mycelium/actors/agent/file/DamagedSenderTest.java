package io.mycelium.actors.agent.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.agent.file.FileFleet.Node;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The only copy of a file is damaged, and only other nodes read it. */
final class DamagedSenderTest extends FileFleetFixture {
  DamagedSenderTest(@TempDir Path temp) {
    super(temp);
  }

  @ParameterizedTest
  @ValueSource(ints = {9, 200_000, 3 * MIB})
  void failedDownload_makesTheHolderFindTheDamage(int size) throws IOException {
    Node holder = fleet.start("holder");
    byte[] content = bytes(size);
    StoredFile file = keep(holder, content);
    damage(holder, file);
    Node other = fleet.start("other");

    assertLostAfterOneDownload(holder, other, file);

    var _ = keep(holder, content);
    assertThat(other.files.fetch(file, Progress.NONE)).hasBinaryContent(content);
  }

  @Test
  void failedDownloadThroughTheSwarm_makesTheHolderFindTheDamage() throws IOException {
    try (RealSearches searches = new RealSearches(actors, temp.resolve("cache"))) {
      fleet.searches = searches;
      Node holder = fleet.start("holder");
      StoredFile file = keep(holder, bytes(3 * MIB));
      assertThat(holder.folder.verify(file.digest(), true, Progress.NONE)).isTrue();
      for (String name : List.of("a", "b", "c")) {
        fleet.start(name).files.fetcher().read(file, 0, 1, OutputStream.nullOutputStream());
      }
      damage(holder, file);

      assertLostAfterOneDownload(holder, fleet.start("other"), file);
    }
  }

  private static void damage(Node node, StoredFile file) throws IOException {
    Path path = node.files.fetch(file, Progress.NONE);
    byte[] content = Files.readAllBytes(path);
    content[content.length - 1] ^= 1;
    Files.delete(path);
    Files.write(path, content);
  }

  private static void assertLostAfterOneDownload(Node holder, Node other, StoredFile file) {
    assertThatThrownBy(() -> other.files.fetch(file, Progress.NONE))
        .isInstanceOf(FileStoreException.class);

    assertThat(holder.has(file)).isFalse();
    assertThat(holder.folder.deletions().damaged()).hasSize(1);
    assertThatThrownBy(() -> other.files.fetch(file, Progress.NONE))
        .hasMessageContainingAll("no node has file", "damaged", "upload it again");
  }
}
