package io.mycelium.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.host.HostException.Reason;
import io.mycelium.host.sample.Greeter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;

/** Opens directories that earlier hosts have written. Never change a sample: add one. */
final class StoredDirectoryTest extends HostFixture {
  @Test
  void format1_opensWhole_withoutItsSource() throws IOException {
    unpack("format-1.zip");
    ComponentHost host = start(builder().trust(Files.readString(home.resolve("root.txt"))));

    // The log also has greeter 1.1.0, and a revocation of 0.9.0.
    assertThat(greeter(host).service().greet("Ada"))
        .isEqualTo(new Greeter.Greeting("greeter", "1.0.0", "hello Ada by 2.0.0"));
    assertFails(Reason.WITHDRAWN, () -> host.acquire("greeter", "0.9.0", Greeter.class));
    assertThat(host.describe().log().lastIndex()).isEqualTo(6);
    assertThat(host.describe().log().refreshedAt()).isPresent();
    assertThat(data("greeter").resolve("stopped")).hasContent("bye by 2.0.0");
  }

  private void unpack(String sample) throws IOException {
    try (ZipInputStream zip =
        new ZipInputStream(Objects.requireNonNull(getClass().getResourceAsStream("/" + sample)))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = home.resolve(entry.getName());
        Files.createDirectories(file.resolveSibling(""));
        Files.copy(zip, file);
      }
    }
  }
}
