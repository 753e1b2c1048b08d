package io.mycelium.actors.agent.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.agent.file.FileFleet.Node;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.StoredFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only copy of a file when members join, stop or are removed. */
final class LastFileCopiesTest extends FileFleetFixture {

  LastFileCopiesTest(@TempDir Path temp) {
    super(temp);
  }

  @Test
  void round_copiesToANewMemberAtOnce_butWaitsForOneThatRestarts() throws IOException {
    fleet.healAfter = Duration.ofSeconds(30);
    fleet.start("known").stop();
    Node first = fleet.start("a");
    StoredFile file = keep(first, bytes(9));
    fleet.after(Duration.ZERO);

    fleet.start("known");
    fleet.after(Duration.ZERO);
    assertThat(fleet.holders(file)).hasSize(1);

    fleet.start("new");
    fleet.after(Duration.ZERO);
    assertThat(fleet.holders(file)).hasSize(2);
  }

  @Test
  void lastCopies_ofAStoppedNode_areUnknownWhileTheNeededFilesAre() {
    Node stopped = fleet.start("a");
    Node asked = fleet.start("b");
    stopped.stop();
    fleet.needed = Optional.empty();

    assertThatThrownBy(() -> asked.keeper.lastCopies(stopped.id, () -> fleet.needed))
        .hasMessageContaining("can't be read");
  }

  @Test
  void handover_ignoresCopiesOnItsMachine_andNamesWhatNoNodeTakes() throws IOException {
    Node first = fleet.start("a");
    fleet.start("beside");
    StoredFile input = keep(first, bytes(9));
    StoredFile output = keep(first, bytes(9));
    StoredFile large = keep(first, bytes(2 * MIB));
    FileHandover alone = new FileHandover(first.files.peers(), _ -> false);
    alone.run(Set.of(input.digest()));
    assertThat(alone.remaining()).containsExactly(input.digest());

    Node far = fleet.start("far", "other", MIB);
    FileHandover handover = new FileHandover(first.files.peers(), far.id::equals);
    handover.run(Set.of(input.digest()));

    assertThat(List.of(input, output)).allMatch(far::has);
    assertThat(handover.remaining()).containsExactly(large.digest());
  }

  @Test
  void resultThatWasNeverStored_isNoLastCopy() throws IOException {
    Node first = fleet.start("a");
    Digest output = keep(first, bytes(9)).digest();
    Set<Digest> withResult = Set.of(output, Digest.of(new byte[] {1}));
    fleet.needed = Optional.of(withResult);
    FileHandover handover = new FileHandover(first.files.peers(), _ -> false);
    handover.run(withResult);
    assertThat(handover.remaining()).containsExactly(output);

    Node asked = fleet.start("b");
    first.stop();

    assertThat(asked.keeper.lastCopies(first.id, () -> Optional.of(Set.of(output)))).isOne();
  }
}
