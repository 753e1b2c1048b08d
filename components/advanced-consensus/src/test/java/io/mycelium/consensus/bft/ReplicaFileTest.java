package io.mycelium.consensus.bft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaFileTest {
  private final Epoch epoch = SimulatedGroup.epoch(4, SimulatedGroup.DIGESTS);
  private final DurableState voted =
      new DurableState(7, Checkpoint.genesis(epoch), List.of(), List.of(), null);

  @Test
  void file_openedAgain_hasTheKeyAndTheState_andHasOneUserAtATime(@TempDir Path folder)
      throws IOException {
    Bytes secret;
    try (ReplicaFile file = ReplicaFile.open(folder)) {
      secret = file.secret();
      file.save(epoch, voted);
      assertThatThrownBy(() -> ReplicaFile.open(folder)).hasMessageContaining("still uses");
    }
    try (ReplicaFile file = ReplicaFile.open(folder)) {
      assertThat(file.secret()).isEqualTo(secret);
      assertThat(file.load(epoch)).isEqualTo(voted);
      assertThatThrownBy(() -> file.load(SimulatedGroup.epoch(3, SimulatedGroup.DIGESTS)))
          .hasMessageContaining("bft.group");
    }
  }

  @Test
  void file_thatIsDamaged_isRefused_andItsKeyGoesWithIt(@TempDir Path folder) throws IOException {
    Bytes secret;
    try (ReplicaFile file = ReplicaFile.open(folder)) {
      secret = file.secret();
    }
    byte[] bytes = Files.readAllBytes(folder.resolve("replica"));
    bytes[10] ^= 1;
    Files.write(folder.resolve("replica"), bytes);

    assertThatThrownBy(() -> ReplicaFile.open(folder))
        .hasMessageContaining("is damaged; delete it");
    Files.delete(folder.resolve("replica"));
    try (ReplicaFile file = ReplicaFile.open(folder)) {
      assertThat(file.secret()).isNotEqualTo(secret);
    }
  }
}
