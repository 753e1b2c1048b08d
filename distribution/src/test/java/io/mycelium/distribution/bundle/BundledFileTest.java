package io.mycelium.distribution.bundle;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reading of a file for a bundle or a pack. */
final class BundledFileTest {
  @Test
  void copy_ofAFileThatIsRewrittenWithItsLength_isRefused(@TempDir Path temp) throws IOException {
    Path file = Files.writeString(temp.resolve("model"), "old");
    Files.setLastModifiedTime(file, FileTime.fromMillis(0));

    assertThatThrownBy(() -> BundleWriter.copy(file, 3, (_, _) -> Files.writeString(file, "new")))
        .hasMessageContainingAll("model", "must not change");
  }
}
