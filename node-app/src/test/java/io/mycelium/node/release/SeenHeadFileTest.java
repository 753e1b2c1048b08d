package io.mycelium.node.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.registry.SeenHead;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.TreeHead;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SeenHeadFileTest {
  private static final TreeHead EMPTY = new TreeHead(0, Digest.of(new byte[] {0}));
  private static final TreeHead THIRD = new TreeHead(3, Digest.of(new byte[] {3}));
  private static final TreeHead SECOND = new TreeHead(2, Digest.of(new byte[] {2}));
  private static final SeenHead.Floor FLOOR =
      new SeenHead.Floor(THIRD, SECOND, Instant.ofEpochMilli(1_772_366_400_123L));

  @TempDir private Path folder;

  private SeenHeadFile open() {
    return SeenHeadFile.open(folder.resolve("releases.seen"), EMPTY);
  }

  @Test
  void floor_thatWasKept_isThereAtTheNextStart() throws IOException {
    SeenHeadFile first = open();
    assertThat(first.floor()).isEqualTo(SeenHead.Floor.of(EMPTY));
    first.keep(FLOOR);

    assertThat(first.floor()).isEqualTo(FLOOR);
    assertThat(open().floor()).isEqualTo(FLOOR);
    try (var files = Files.list(folder)) {
      assertThat(files).hasSize(1);
    }
  }

  @Test
  void floor_risesInEachRespectAndNeverFalls() throws IOException {
    SeenHeadFile file = open();
    file.keep(FLOOR);
    TreeHead fork = new TreeHead(3, Digest.of(new byte[] {4}));
    file.keep(new SeenHead.Floor(fork, EMPTY, Instant.EPOCH));
    assertThat(open().floor()).isEqualTo(FLOOR);

    Instant later = FLOOR.witnessed().plusSeconds(1);
    file.keep(new SeenHead.Floor(EMPTY, EMPTY, later));
    assertThat(open().floor()).isEqualTo(new SeenHead.Floor(THIRD, SECOND, later));

    file.keep(new SeenHead.Floor(EMPTY, fork, later));
    assertThat(open().floor()).isEqualTo(new SeenHead.Floor(fork, fork, later));
  }

  @Test
  void file_ofThePreviousForm_saysWhatWasSignedAndUsed() throws IOException {
    Path file = folder.resolve("releases.seen");
    String line = "mycelium-releases 2 3 " + THIRD.root().hex();

    Files.writeString(file, line + " 3 7\n");
    assertThat(open().floor()).isEqualTo(new SeenHead.Floor(THIRD, THIRD, Instant.ofEpochMilli(7)));

    Files.writeString(file, line + " 2 7\n");
    assertThat(open().floor()).isEqualTo(new SeenHead.Floor(THIRD, EMPTY, Instant.ofEpochMilli(7)));
  }

  @Test
  void file_thatIsDamaged_isRefusedByName() throws IOException {
    Path file = folder.resolve("releases.seen");
    for (String text : new String[] {"", "mycelium-releases 3 3 ab 3 ab 0\n", "x".repeat(1000)}) {
      Files.writeString(file, text);
      assertThatThrownBy(this::open).hasMessageContaining(file + " is corrupt");
      assertThat(file).hasContent(text);
    }
  }

  @Test
  void witnessedTime_fallsOnlyWithALongerUsedLog() throws IOException {
    Instant right = FLOOR.witnessed().minusSeconds(86_400 * 200);
    open().keep(FLOOR);
    open().keep(new SeenHead.Floor(THIRD, SECOND, right));
    assertThat(open().floor()).isEqualTo(FLOOR);

    open().keep(new SeenHead.Floor(THIRD, THIRD, right));
    assertThat(open().floor()).isEqualTo(new SeenHead.Floor(THIRD, THIRD, right));
  }
}
