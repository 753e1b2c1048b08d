package io.mycelium.actors.agent.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.agent.file.FileFleet.Node;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The copies of a file are damaged, and only other nodes read them. */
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
    damage(holder, file, size - 1);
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
      startASwarm(file);
      damage(holder, file, 3 * MIB - 1);

      assertLostAfterOneDownload(holder, fleet.start("other"), file);
    }
  }

  @Test
  void swarm_fromTwoCopiesWithDifferentDamage_getsTheFile() throws IOException {
    try (RealSearches searches = new RealSearches(actors, temp.resolve("cache"))) {
      fleet.searches = searches;
      Node first = fleet.start("first");
      Node second = fleet.start("second");
      byte[] content = bytes(8 * MIB);
      StoredFile file = keep(first, content);
      assertThat(List.of(first, second))
          .allMatch(node -> node.folder.verify(file.digest(), true, Progress.NONE));
      startASwarm(file);
      // Each has every second chunk wrong, so the swarm drops both.
      damage(first, file, 2 * MIB, 4 * MIB, 6 * MIB);
      damage(second, file, MIB, 3 * MIB, 5 * MIB, 7 * MIB);

      assertThat(fleet.start("other").files.fetch(file, Progress.NONE)).hasBinaryContent(content);
    }
  }

  @Test
  void damagedCopy_stays_whileAnotherHolderHasNotSentThatChunk() throws IOException {
    Node damaged = fleet.start("damaged");
    Node unreachable = fleet.start("unreachable");
    StoredFile file = keep(damaged, bytes(3 * MIB));
    damage(damaged, file, MIB);
    Node other = fleet.start("other");
    FileFetcher partly =
        new FileFetcher(
            other.files.peers(), other.downloads, _ -> other.sources(List.of(damaged.id)));

    assertThatThrownBy(() -> partly.fetch(file, Progress.NONE)).hasMessageContaining("chunk 1");

    assertThat(fleet.holders(file)).containsExactlyInAnyOrder(damaged, unreachable);
  }

  @ParameterizedTest
  @ValueSource(strings = {"repaired", "moved away", "stored again"})
  void unreadableCopy_isListedAndKept_untilItIs(String end) throws IOException {
    Node holder = fleet.start("holder");
    Node other = fleet.start("other");
    byte[] content = bytes(3 * MIB);
    StoredFile file = keep(holder, content);

    Path copy = makeUnreadable(holder, file);

    assertThat(holder.folder.unreadable()).containsExactly(file.digest());
    assertThat(fleet.holders(file)).containsExactlyInAnyOrder(holder, other);
    switch (end) {
      case "repaired" -> {
        Files.move(temp.resolve("aside"), copy, StandardCopyOption.REPLACE_EXISTING);
        holder.keeper.scrub(Long.MAX_VALUE);
      }
      case "moved away" -> Files.delete(copy);
      default -> keep(holder, content);
    }
    assertThat(holder.folder.unreadable()).isEmpty();
    fleet.after(Duration.ofHours(1));
    assertThat(copy).hasBinaryContent(content);
  }

  @ParameterizedTest
  @ValueSource(ints = {9, 200_000, 3 * MIB})
  void unreadableCopy_doesNotCount_andIsReplaced(int size) throws IOException {
    Node holder = fleet.start("holder");
    Node other = fleet.start("other");
    byte[] content = bytes(size);
    StoredFile file = keep(holder, content);
    fleet.after(Duration.ZERO);
    Path copy = makeUnreadable(holder, file);

    assertThat(other.keeper.lastCopies()).isOne();
    assertThat(holder.keeper.lastCopies()).isZero();

    fleet.after(Duration.ofSeconds(1));
    assertThat(holder.folder.unreadable()).isEmpty();
    assertThat(Files.isSymbolicLink(copy)).isFalse();
    assertThat(copy).hasBinaryContent(content);
  }

  @Test
  void lastReadableCopy_isHandedOver() throws IOException {
    Node holder = fleet.start("holder");
    Node other = fleet.start("other");
    byte[] content = bytes(3 * MIB);
    StoredFile file = keep(holder, content);
    var _ = makeUnreadable(holder, file);

    new FileHandover(other.files.peers(), holder.id::equals).run(Set.of());
    other.stop();

    assertThat(holder.files.fetch(file, Progress.NONE)).hasBinaryContent(content);
  }

  @Test
  void onlyCopy_stillCounts_whileItIsUnreadable() throws IOException {
    Node holder = fleet.start("holder");
    var _ = makeUnreadable(holder, keep(holder, bytes(9)));

    assertThat(holder.keeper.lastCopies()).isOne();
  }

  @Test
  void onlyCopy_thatIsUnreadable_isAskedOfClients() throws IOException {
    Node holder = fleet.start("holder");
    StoredFile file = keep(holder, bytes(9));
    assertThat(holder.files.lacking(List.of(file))).isEmpty();

    var _ = makeUnreadable(holder, file);

    assertThat(holder.files.lacking(List.of(file))).containsExactly(file);
  }

  @Test
  void copyWithUnreadableAttributes_stopsNeitherAStartNorTheUpkeepOfOthers() throws IOException {
    Node before = fleet.start("holder");
    StoredFile sound = keep(before, bytes(9));
    Path first = before.files.fetch(sound, Progress.NONE).resolveSibling("../00").normalize();
    Path broken = Files.createDirectories(first).resolve("0".repeat(64));
    Files.createSymbolicLink(broken, broken);
    before.stop();

    Node holder = fleet.start("holder");
    Node other = fleet.start("other");
    holder.keeper.scrub(Long.MAX_VALUE);
    fleet.after(Duration.ofHours(1));

    assertThat(holder.folder.unreadable()).extracting(Digest::hex).containsExactly("0".repeat(64));
    assertThat(other.has(sound)).isTrue();
  }

  @Test
  void folderThatCannotBeListed_stopsOnlyAHandover_andIsNamedUntilItIsGone() throws IOException {
    Node before = fleet.start("holder");
    StoredFile sound = keep(before, bytes(9));
    Path root = before.files.fetch(sound, Progress.NONE).resolveSibling("..").normalize();
    before.stop();
    // Permissions would not stop root.
    Path group = Files.createFile(root.resolve("00"));
    Files.deleteIfExists(root.resolve("uploads"));
    Path uploads = Files.createFile(root.resolve("uploads"));

    Node holder = fleet.start("holder");
    Node other = fleet.start("other");
    holder.keeper.scrub(Long.MAX_VALUE);
    fleet.after(Duration.ofHours(1));

    assertThat(other.has(sound)).isTrue();
    assertThat(holder.keeper.unlistable()).containsExactly(group, uploads);
    FileHandover handover = new FileHandover(holder.files.peers(), other.id::equals);
    assertThatThrownBy(() -> handover.run(Set.of())).hasMessageContaining("list " + group);

    Files.delete(group);
    handover.run(Set.of());
    assertThat(holder.keeper.unlistable()).containsExactly(uploads);
  }

  @ParameterizedTest
  @ValueSource(ints = {9, 3 * MIB})
  void neededCopyWithUnreadableAttributes_isReplaced_byAPeerOrAnUpload(int size)
      throws IOException {
    Node holder = fleet.start("holder");
    Node other = fleet.start("other");
    byte[] content = bytes(size);
    StoredFile file = keep(holder, content);
    fleet.needed = Optional.of(Set.of(file.digest()));
    Path copy = breakAttributes(holder, file);

    fleet.after(Duration.ofHours(1));
    assertThat(copy).hasBinaryContent(content);

    other.stop();
    var _ = breakAttributes(holder, file);
    assertThat(holder.files.lacking(List.of(file))).containsExactly(file);
    var _ = keep(holder, content);
    assertThat(copy).hasBinaryContent(content);
    assertThat(holder.folder.unreadable()).isEmpty();
  }

  @Test
  void handover_goesPastACopyWithUnreadableAttributes_andThenFails() throws IOException {
    Node holder = fleet.start("holder");
    StoredFile sound = keep(holder, bytes(9));
    StoredFile broken = keep(holder, bytes(10));
    var _ = breakAttributes(holder, broken);
    Node other = fleet.start("other");
    FileHandover handover = new FileHandover(holder.files.peers(), other.id::equals);

    assertThatThrownBy(() -> handover.run(Set.of(broken.digest())))
        .hasMessageContaining(broken.digest().hex());

    assertThat(other.has(sound)).isTrue();
  }

  /** Replaces the copy by a link to itself, and returns its path. */
  private static Path breakAttributes(Node node, StoredFile file) throws IOException {
    Path copy = node.files.fetch(file, Progress.NONE);
    Files.delete(copy);
    return Files.createSymbolicLink(copy, copy);
  }

  @Test
  void copyThatIsReadableAgain_isASource_andCountsAfterTheNextPass() throws IOException {
    Node holder = fleet.start("holder");
    Node other = fleet.start("other");
    StoredFile file = keep(holder, bytes(9));
    Path copy = makeUnreadable(holder, file);
    Files.move(temp.resolve("aside"), copy, StandardCopyOption.REPLACE_EXISTING);
    assertThat(other.files.peers().survey(file.digest()).holders(file)).contains(holder.id);

    fleet.after(Duration.ofSeconds(1));

    assertThat(holder.folder.unreadable()).isEmpty();
    assertThat(other.keeper.lastCopies()).isZero();
  }

  @Test
  void copyWithUnreadableAttributes_isListed_andLastCopiesAreNotGuessed() throws IOException {
    Node holder = fleet.start("holder");
    StoredFile file = keep(holder, bytes(9));
    Path copy = breakAttributes(holder, file);

    assertThatThrownBy(holder.keeper::lastCopies).hasMessageContaining(file.digest().hex());

    assertThat(holder.folder.unreadable()).containsExactly(file.digest());
    Files.delete(copy);
    assertThat(holder.folder.unreadable()).isEmpty();
  }

  /** Returns the path of the copy, which the node's check has then failed to read. */
  private Path makeUnreadable(Node node, StoredFile file) throws IOException {
    Path copy = node.files.fetch(file, Progress.NONE);
    // A check follows no link, so this gives a real error of the system, also to root.
    Files.createSymbolicLink(copy, Files.move(copy, temp.resolve("aside")));
    node.keeper.scrub(Long.MAX_VALUE);
    return copy;
  }

  /** Three nodes ask for the file, so the next one downloads it through the swarm. */
  private void startASwarm(StoredFile file) throws IOException {
    for (String name : List.of("a", "b", "c")) {
      fleet.start(name).files.fetcher().read(file, 0, 1, OutputStream.nullOutputStream());
    }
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
