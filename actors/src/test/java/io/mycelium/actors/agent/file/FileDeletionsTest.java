package io.mycelium.actors.agent.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.agent.file.FileFleet.Node;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileDeletions;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.StoredFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FileDeletionsTest extends FileFleetFixture {
  private final byte[] content = bytes(6);

  FileDeletionsTest(@TempDir Path temp) {
    super(temp);
  }

  @Test
  void deletions_explainSurplusAndExpiredCopies_andDoNotPileUp() throws IOException {
    List<Node> nodes =
        Stream.of("a", "b", "c").map(name -> fleet.start(name, "host", 4096)).toList();
    StoredFile file = keep(nodes.getFirst(), content);
    nodes.forEach(node -> node.files.fetch(file, Progress.NONE));
    long keptAtMs = nodes.getFirst().folder.nowMs();
    fleet.after(FileFolder.IN_USE.multipliedBy(2));

    nodes.forEach(node -> node.keeper.makeRoom(() -> false));

    assertThat(fleet.holders(file)).hasSize(2);
    for (Node node : nodes) {
      assertThat(new FileDeletions(node.directory).explains(file.digest(), keptAtMs))
          .isNotEqualTo(node.has(file));
    }
    fleet.after(FileFleet.RETENTION);
    for (Node node : nodes) {
      assertThat(new FileDeletions(node.directory).explains(file.digest(), keptAtMs)).isTrue();
      assertThat(node.directory.resolve("deleted").toFile().list()).containsExactly("expired");
    }
  }

  @Test
  void deletions_keepTheirExpiryUnderALongerRetention_butNotOneOfAWrongClock() throws IOException {
    Node node = fleet.start("a");
    FileDeletions deletions = new FileDeletions(node.directory);
    Digest digest = Digest.of(new byte[1]);
    long nowMs = node.folder.nowMs();
    long dayMs = Duration.ofDays(1).toMillis();
    node.folder.noteExpiry(nowMs - dayMs);
    node.folder.noteExpiry(nowMs - 9 * dayMs);
    assertThat(deletions.explains(digest, nowMs - dayMs)).isTrue();

    fleet.after(Duration.ofDays(200));
    fleet.after(Duration.ofDays(-200));

    assertThat(deletions.explains(digest, nowMs)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"stored", "erased", "expired", "on other nodes"})
  void damagedLastCopy_isListedAsLost_untilTheFileIs(String end) throws IOException {
    Node node = fleet.start("a");
    Digest digest = keep(node, content).digest();
    Path copy = node.folder.open(digest).orElseThrow();
    FileTime keptAt = Files.getLastModifiedTime(copy);
    Files.delete(copy);
    Files.setLastModifiedTime(Files.writeString(copy, "OUTPUT"), keptAt);

    node.keeper.scrub(Long.MAX_VALUE);
    fleet.after(Duration.ofMinutes(1));

    assertThat(node.keeper.lost()).containsExactly(digest);
    assertThat(new FileDeletions(node.directory).explains(digest, keptAt.toMillis())).isFalse();
    switch (end) {
      case "stored" -> keep(node, content);
      case "erased" -> node.folder.erase(digest, node.folder.nowMs());
      case "expired" -> {
        fleet.needed = Optional.of(Set.of(digest));
        fleet.after(FileFleet.RETENTION);
        assertThat(node.keeper.lost()).as("while work needs it").containsExactly(digest);
        fleet.needed = Optional.empty();
        fleet.after(FileFleet.RETENTION);
        assertThat(node.keeper.lost()).as("while work may need it").containsExactly(digest);
        fleet.needed = Optional.of(Set.of());
        fleet.after(FileFleet.RETENTION);
      }
      default ->
          Stream.of("b", "c").forEach(name -> fleet.start(name).files.add(temp.resolve("output")));
    }
    fleet.after(Duration.ofMinutes(1));
    assertThat(node.keeper.lost()).isEmpty();
    assertThat(node.folder.deletions().damaged()).isEmpty();
  }

  @Test
  void lostFile_isNotExplainedByItsAge_whileWorkNeedsIt() throws IOException {
    Node node = fleet.start("a");
    FileDeletions deletions = new FileDeletions(node.directory);
    Digest digest = keep(node, content).digest();
    long keptAtMs = node.folder.nowMs();
    Files.delete(node.folder.open(digest).orElseThrow());

    fleet.needed = Optional.empty();
    fleet.after(FileFleet.RETENTION.multipliedBy(2));
    assertThat(deletions.explains(digest, keptAtMs)).as("while work may need it").isFalse();
    fleet.needed = Optional.of(Set.of(digest));
    fleet.after(FileFleet.RETENTION.multipliedBy(2));
    assertThat(deletions.explains(digest, keptAtMs)).as("while work needs it").isFalse();
    fleet.needed = Optional.of(Set.of());
    fleet.after(FileFleet.RETENTION.multipliedBy(2));
    assertThat(deletions.explains(digest, keptAtMs)).isTrue();
    assertThat(node.directory.resolve("deleted").toFile().list()).containsExactly("expired");
  }

  @Test
  void pass_thatBeganBeforeAnErasure_doesNotProtectTheErasedFiles() throws IOException {
    Node node = fleet.start("a");
    StoredFile file = keep(node, content);
    fleet.needed = Optional.of(Set.of(file.digest()));
    fleet.neededTakesMs = 2_000;

    fleet.after(Duration.ofDays(1));
    node.folder.erase(file.digest(), node.folder.nowMs() - 1_000);

    assertThat(node.has(file)).isFalse();
  }

  @Test
  void deletions_explainAnErasedFile_untilItIsStoredAgain() throws IOException {
    Node node = fleet.start("a");
    FileDeletions deletions = new FileDeletions(node.directory);
    Digest digest = keep(node, content).digest();
    long nowMs = node.folder.nowMs();

    node.folder.erase(digest, nowMs - 1);
    assertThat(deletions.explains(digest, nowMs)).as("stored after the erasure").isFalse();
    node.folder.erase(digest, nowMs);
    assertThat(deletions.explains(digest, nowMs)).isTrue();
    keep(node, content);
    assertThat(deletions.explains(digest, nowMs)).isFalse();
  }

  @Test
  void fileStoredAfterItsErasure_survivesACopyOfTheFolderWithoutTimes() throws IOException {
    FileFleet.Node node = fleet.start("a");
    byte[] content = bytes(9);
    StoredFile file = keep(node, content);
    node.folder.erase(file.digest(), node.folder.nowMs());
    fleet.after(Duration.ofHours(1));
    keep(node, content);
    node.stop();

    try (Stream<Path> copied = Files.walk(node.directory)) {
      for (Path path : copied.toList()) {
        Files.setLastModifiedTime(path, FileTime.fromMillis(node.folder.nowMs()));
      }
    }
    FileFleet.Node moved = fleet.start("a");
    fleet.after(Duration.ofHours(1));

    assertThat(fleet.holders(file)).containsExactly(moved);
  }
}
