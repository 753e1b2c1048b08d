package io.mycelium.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The testbed on an unpacked installation instead of a checkout. */
final class InstallationTest {
  @TempDir private Path home;
  @TempDir private Path work;

  @BeforeEach
  void install() throws IOException {
    readOnly("bin/mycelium", "#!/bin/sh\necho installed \"$1\"\n");
  }

  @Test
  void verbs_runTheLauncherInBin() {
    assertThat(new Verbs(home, work, work).done("doctor")).isEqualTo("installed doctor\n");
  }

  @Test
  void signChanged_ofAReadOnlyComponent_changesAWritableCopy() throws IOException {
    readOnly("components/a/target/bundle/declaration.json", "{}");
    readOnly("components/a/target/bundle/content/a.jar", "jar");

    new Publisher(new Verbs(home, work, work), home, work).signChanged("a", "2.0.0", "1m");

    Path declaration = work.resolve("a-2.0.0/declaration.json");
    assertThat(declaration).content().contains("2.0.0");
    assertThat(Files.getPosixFilePermissions(declaration))
        .contains(PosixFilePermission.OWNER_WRITE);
    assertThat(work.resolve("a-2.0.0/content/a.jar")).hasContent("jar");
  }

  private void readOnly(String name, String content) throws IOException {
    Path file = home.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, content);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r-x------"));
  }
}
