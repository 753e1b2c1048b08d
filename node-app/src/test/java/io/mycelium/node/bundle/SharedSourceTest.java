package io.mycelium.node.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.SharedContent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SharedSourceTest {
  @Test
  void bundle_inTheFolder_isOfferedWithoutItsHead_onlyToOtherMachines(@TempDir Path folder)
      throws IOException {
    byte[] content = "the content".getBytes(StandardCharsets.UTF_8);
    Digest root = Digest.of(content);
    ContentLayout layout =
        ContentLayout.of(
            root,
            "x-1.0.0",
            List.of(new ContentLayout.Piece(root, content.length)),
            List.of(4L, 7L));
    Files.writeString(folder.resolve(root.hex() + ".bundle"), "a head, the content");
    Files.writeString(folder.resolve(root.hex() + ".bundle.pieces"), "");
    SharedSource source = new SharedSource(folder, true, _ -> Optional.of(layout));

    assertThat(source.roots()).containsExactly(root);
    assertThat(source.has(root)).isTrue();
    assertThat(source.has(Digest.of(new byte[0]))).isFalse();
    try (SharedContent shared = source.share(root).orElseThrow()) {
      ByteBuffer read = ByteBuffer.allocate(9);
      shared.read(read, 2);
      assertThat(read.array()).asString(StandardCharsets.UTF_8).isEqualTo("e content");
    }
    assertThat(new SharedSource(folder, true, _ -> Optional.empty()).share(root)).isEmpty();
    assertThat(new SharedSource(folder, false, _ -> Optional.of(layout)).roots()).isEmpty();
  }
}
