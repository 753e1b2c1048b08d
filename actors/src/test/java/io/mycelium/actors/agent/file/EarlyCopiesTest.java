package io.mycelium.actors.agent.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.agent.file.FileFleet.Node;
import io.mycelium.distribution.file.FileChunks;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EarlyCopiesTest extends FileFleetFixture {
  private static final int HEAD = 4 << 20;
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final byte[] content = bytes(HEAD + 17);
  private final StoredFile file;
  private final Node first;
  private final Node second;

  EarlyCopiesTest(@TempDir Path temp) {
    super(temp);
    file = InlineFiles.identify(content);
    fleet.metered = true;
    fleet.budgetBytes = 1 << 30;
    first = fleet.start("a");
    second = fleet.start("b");
  }

  private void begin(byte[] bytes) {
    first.uploads.write(file, 0, Arrays.copyOf(bytes, HEAD));
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> second.downloads.early().awaitOffset(file, HEAD, LIMIT) == HEAD);
  }

  private void finishFrom(int offset) {
    first.uploads.write(file, offset, Arrays.copyOfRange(content, offset, content.length));
    first.files.keep(List.of(file));
    assertThat(second.folder.verify(file.digest())).isTrue();
    assertThat(second.downloads.early().isOpen(file)).isFalse();
  }

  @Test
  void secondCopy_beginsBeforeTheLastPart_andTakesEachByteOnce() {
    begin(content);
    assertThat(List.of(first, second))
        .as("unverified bytes are not served under the file's name")
        .allMatch(node -> node.downloads.share(FileChunks.root(file.digest())).isEmpty());

    finishFrom(HEAD);

    assertThat(second.budget.usedBytes()).isEqualTo(content.length);
  }

  @Test
  void secondCopy_withTheBeginningOfAWrongUpload_isDownloadedAgain() {
    begin(new byte[HEAD]);
    assertThatThrownBy(() -> finishFrom(HEAD)).hasMessageContaining("send it again");
    finishFrom(0);
  }

  @Test
  void secondCopy_onAReleasedNode_followsTheLastPart() {
    fleet.released = true;
    first.uploads.write(file, 0, Arrays.copyOf(content, HEAD));
    Awaitility.await().atMost(LIMIT).until(() -> fleet.requests.get() > 0);
    finishFrom(HEAD);
  }

  @Test
  void beginning_ofAnAbandonedUpload_isDeleted() {
    begin(content);
    fleet.after(Duration.ofMinutes(5));
    assertThat(second.downloads.early().isOpen(file)).isFalse();
  }
}
