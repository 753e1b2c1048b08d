package io.mycelium.fleet.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A download gives the right bytes, or leaves its target as it was. */
final class DownloadContractTest {
  private static final String DIGEST = FileTransfers.digest("abcdef".getBytes(UTF_8));
  private static final FileTransfers.Listener QUIET = FileTransfers.Listener.NONE;

  @AutoClose private final LoopbackNode node = new LoopbackNode();
  private final FileTransfers files = node.client("secret").files();
  private final Path target;
  private final Path draft;

  DownloadContractTest(@TempDir Path folder) throws IOException {
    target = Files.writeString(folder.resolve("target"), "old");
    draft = folder.resolve("." + DIGEST + ".part");
    node.answer("{'facts': {'size-bytes': 6}}");
  }

  @Test
  void download_continuesAnEarlierOne_andIsNotRepeated() throws IOException {
    Files.writeString(draft, "abcd");
    node.answer("ef");

    assertThat(files.download(DIGEST, target, QUIET).sizeBytes()).isEqualTo(6);
    assertThat(files.download(DIGEST, target, QUIET).sizeBytes()).isEqualTo(6);

    assertThat(target).hasContent("abcdef");
    assertThat(draft).doesNotExist();
    assertThat(node.targets()).hasSize(2).last().asString().endsWith("/content?offset=4");
  }

  @Test
  void download_afterADamagedDraft_startsAgain() throws IOException {
    Files.writeString(draft, "XXXX");
    node.answer("ef");
    node.answer("abcdef");

    var _ = files.download(DIGEST, target, QUIET);

    assertThat(target).hasContent("abcdef");
  }

  @ParameterizedTest
  @CsvSource({
    "abcdeX, do not have the digest",
    "abc, do not have the digest",
    "abcdefg, more than"
  })
  void download_ofWrongBytes_keepsTheTarget(String sent, String reason) {
    node.answer(sent);

    assertThatThrownBy(() -> files.download(DIGEST, target, QUIET)).hasMessageContaining(reason);
    assertThat(target).hasContent("old");
  }

  @Test
  void downloadNew_keepsATargetWithOtherContent() {
    node.answer("abcdef");

    assertThatThrownBy(() -> files.downloadNew(DIGEST, target, QUIET))
        .hasCauseInstanceOf(FileAlreadyExistsException.class);
    assertThat(target).hasContent("old");
  }

  @Test
  void download_ofAMalformedDigest_sendsNothing() {
    assertThatThrownBy(() -> files.download("../a", target, QUIET))
        .hasMessageContaining("'../a' is not a digest");
    assertThat(node.requests).isEmpty();
  }
}
