package io.mycelium.cli.image;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Small layers that could take much memory or time, or fail with another error than ours. */
final class BadLayersTest {
  /** A Zstandard frame with a window of 128 KiB begins. */
  private static final String FRAME = "28b52ffd0038";

  /** A block of 128 KiB of zeros. */
  private static final String ZEROS = "02001000";

  private final Path temp;

  BadLayersTest(@TempDir Path temp) {
    this.temp = temp;
  }

  @Test
  void singleSegment_largerThanTheLargestWindow_isRefused() {
    assertThatThrownBy(() -> read(hex("28b52ffda0" + "00000040" + ZEROS)))
        .hasMessageContainingAll("1073741824 bytes", "--dest-compress-format gzip");
  }

  @Test
  void bytes_farBeyondTheEndOfTheArchive_areRefused() {
    assertThatThrownBy(() -> read(hex(FRAME + ZEROS.repeat(140) + "010000")))
        .hasMessageContaining("follow the end of the archive");
  }

  @Test
  void savedImage_withDamagedZstandardData_isRefused() throws IOException {
    Path file = Files.write(temp.resolve("saved"), hex(FRAME + "070000"));

    assertThatThrownBy(() -> new ArchiveStore(file, "").top())
        .isInstanceOf(IOException.class)
        .hasMessageContaining("damaged");
  }

  @Test
  void packages_withALongSourceField_areReadInTime() {
    byte[] layer =
        LayerFuzz.tar("var/lib/dpkg/status||||||Package: a\nSource: a" + " (".repeat(400_000));

    assertTimeoutPreemptively(Duration.ofSeconds(30), () -> read(layer));
  }

  @Test
  void packages_beyondAnyRealImage_areRefused() {
    byte[] layer = LayerFuzz.tar("lib/apk/db/installed||||||" + "P:a\n\n".repeat(700_000));

    assertThatThrownBy(() -> read(layer)).hasMessageContaining("lists of packages");
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  private void read(byte[] layer) throws IOException {
    Path file = Files.write(temp.resolve("layer"), layer);
    var _ = new ImageContent(List.of(new ImageSource.Layer(file, null)), temp, _ -> {});
  }
}
