package io.mycelium.testbed.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.support.DeployFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Debian packages in throwaway systems. The scripts in {@code src/test/debian} have the steps.
 */
final class DebianPackagesEndToEnd {
  @TempDir private Path temp;

  @BeforeAll
  static void pack() {
    TestPrograms.done(
        TestPrograms.builder(
            TestPrograms.script(
                "MYCELIUM_SKIP_BUILD=1 \"$1/mycelium\" package", DeployFiles.HOME)));
  }

  @Test
  @Tag("debian")
  void packages_passLintian_andLeaveRunningJvmsAndData() throws Exception {
    run("in-chroot");
  }

  @Test
  @Tag("systemd")
  @Timeout(value = 40, unit = TimeUnit.MINUTES)
  void fleet_underSystemd_outlastsUpgradesARebootAndAPowerCut() throws Exception {
    run("in-guest");
  }

  private void run(String script) throws Exception {
    Path log = temp.resolve("log");
    Path file = DeployFiles.HOME.resolve("multi-jvm-tests/src/test/debian").resolve(script);
    Process process =
        TestPrograms.builder(List.of(file.toString()))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      int code = process.waitFor();
      assertThat(code).as("%s", Files.readString(log)).isZero();
    } finally {
      process.destroy();
    }
  }
}
