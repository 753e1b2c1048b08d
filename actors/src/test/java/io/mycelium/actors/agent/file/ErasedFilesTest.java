package io.mycelium.actors.agent.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.agent.file.FileFleet.Node;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.StoredFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An erasure stays in force on the real folders of members. */
final class ErasedFilesTest extends FileFleetFixture {
  private static final Duration HOUR = Duration.ofHours(1);

  ErasedFilesTest(@TempDir Path temp) {
    super(temp);
  }

  @ParameterizedTest
  @ValueSource(ints = {9, 100_000, 2 * MIB})
  void lateCopy_isRefused_alsoAfterARenewalAndARestart(int size) throws IOException {
    Node told = fleet.start("a");
    Node behind = fleet.start("b");
    StoredFile file = keep(told, bytes(size));
    told.folder.erase(file.digest(), told.folder.nowMs());
    told.stop();
    fleet.start("a");

    fleet.needed = Optional.of(Set.of(file.digest()));
    fleet.after(HOUR);

    assertThat(fleet.holders(file)).containsExactly(behind);
  }

  @Test
  void renewal_afterTheTimeOfAnErasure_protectsNoCopy() throws IOException {
    Node first = fleet.start("a");
    StoredFile file = keep(first, bytes(9));
    long untilMs = first.folder.nowMs();
    fleet.start("b");
    fleet.needed = Optional.of(Set.of(file.digest()));
    fleet.after(HOUR);
    assertThat(fleet.holders(file)).hasSize(2);

    fleet.holders(file).forEach(node -> node.folder.erase(file.digest(), untilMs));

    assertThat(fleet.holders(file)).isEmpty();
    assertThat(first.directory.resolve(file.digest().hex().substring(0, 2))).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(ints = {9, 100_000, 2 * MIB})
  void fileStoredAgain_outlastsARepeatedOrder_ofAClockThatIsAhead(int size) throws IOException {
    Node first = fleet.start("a");
    fleet.start("b");
    byte[] content = bytes(size);
    StoredFile file = keep(first, content);
    long untilMs = first.folder.nowMs() + HOUR.toMillis();
    fleet.holders(file).forEach(node -> node.folder.erase(file.digest(), untilMs));

    keep(first, content);
    fleet.holders(file).forEach(node -> node.folder.erase(file.digest(), untilMs));

    assertThat(fleet.holders(file)).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void fileStoredAgain_isNoSurplusBesideErasedCopies(int told) throws IOException {
    Path source = Files.write(temp.resolve("input"), bytes(9));
    List<Node> nodes = Stream.of("a", "b", "c").map(fleet::start).toList();
    StoredFile file = nodes.stream().map(node -> node.files.add(source)).toList().getFirst();
    Node node = nodes.get(told);
    node.folder.erase(file.digest(), node.folder.nowMs());
    node.files.add(source);
    fleet.neededTakesMs = HOUR.toMillis();

    node.keeper.makeRoom(() -> false);

    assertThat(node.has(file)).isTrue();
  }

  @Test
  void erasedFile_thatIsCopiedInFromABackup_isDeletedAgain() throws IOException {
    Node node = fleet.start("a");
    StoredFile file = keep(node, bytes(9));
    Path path = node.folder.open(file.digest()).orElseThrow();
    Path backup = Files.copy(path, temp.resolve("backup"), StandardCopyOption.COPY_ATTRIBUTES);
    node.folder.erase(file.digest(), node.folder.nowMs());
    node.stop();

    Files.move(backup, path);
    Node restarted = fleet.start("a");
    restarted.keeper.eraseBy(restarted.folder::erase);
    fleet.after(Duration.ZERO);

    assertThat(fleet.holders(file)).isEmpty();
  }

  @Test
  void neededFile_thatHasLostItsLaterTime_getsItsSecondCopy() throws IOException {
    Node node = fleet.start("a");
    byte[] content = bytes(9);
    StoredFile file = keep(node, content);
    long untilMs = node.folder.nowMs();
    node.folder.erase(file.digest(), untilMs);
    keep(node, content);
    node.folder.update(file.digest(), _ -> FileCopy.of(file, untilMs, untilMs));
    fleet.start("b").folder.erase(file.digest(), untilMs);

    fleet.needed = Optional.of(Set.of(file.digest()));
    fleet.after(HOUR);

    assertThat(fleet.holders(file)).hasSize(2);
  }
}
