package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.bundle.OperationSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("programs")
final class SandboxedOperationTest extends OperationContract {
  SandboxedOperationTest(@TempDir Path folder) {
    super(folder, ProgramSettings.Mode.REQUIRED);
  }

  @Test
  void write_reachesNoInputAndNoFileOfTheRelease() throws IOException {
    ProgramFixture.Attempt attempt = inScratch("chmod u+w a*; echo y >>'a book'");
    assertThat(attempt.text()).contains("Read-only file system", "change a copy");
    assertThat(attempt.folders().inputs().resolve("a book")).hasContent("read");

    node.spec = OperationSpec.NONE;
    node.sources = List.of("run", "plain");
    assertThat(node.run("echo y >>plain").text()).startsWith("failed");
  }
}
