package io.mycelium.runtime.confinement;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a kernel makes of the limits: user-mode Linux, which is a process of this machine, has all
 * controllers in version 2 wherever the machine has them. What is tested in it is in {@link
 * CgroupScenarios}.
 */
@Tag("cgroups")
class CgroupLimitsTest {
  private static final Path KERNEL = Path.of("/usr/bin/linux.uml");
  private static final String REMEDY =
      "no kernel to test with; install it: apt-get install user-mode-linux";

  private static final long SWAP_BYTES = 64L << 20;
  private static final long BOOT_MINUTES = 5;

  @TempDir private Path directory;

  @TestFactory
  Stream<DynamicTest> limits_ofAKernel_hold() throws Exception {
    assertThat(KERNEL).as(REMEDY).exists();
    String said = boot();
    return CgroupScenarios.names()
        .map(
            name ->
                DynamicTest.dynamicTest(
                    name, () -> assertThat(said).contains(name + CgroupScenarios.PASSED)));
  }

  /** Runs the scenarios in a kernel that sees the files of this machine, and can't write them. */
  private String boot() throws IOException, InterruptedException {
    Path swap = directory.resolve("swap");
    try (RandomAccessFile file = new RandomAccessFile(swap.toFile(), "rw")) {
      file.setLength(SWAP_BYTES);
    }
    Path said = directory.resolve("said");
    Process kernel =
        new ProcessBuilder(
                Path.of("../scripts/user-mode-linux").toRealPath().toString(),
                "mem=768M",
                "rootfstype=hostfs",
                "ro",
                "init=" + init(),
                "ubd0=" + swap,
                "con=null",
                "con0=null,fd:1",
                "loglevel=1")
            .redirectErrorStream(true)
            .redirectOutput(said.toFile())
            .start();
    try {
      boolean ended = kernel.waitFor(BOOT_MINUTES, TimeUnit.MINUTES);
      assertThat(ended).as("the kernel ends: %s", Files.readString(said)).isTrue();
      return Files.readString(said);
    } finally {
      Stream.concat(kernel.descendants().toList().stream(), Stream.of(kernel.toHandle()))
          .forEach(ProcessHandle::destroyForcibly);
    }
  }

  /** The first process of the kernel. */
  private Path init() throws IOException {
    List<String> java =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx128m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-cp",
            absolute(System.getProperty("java.class.path")),
            CgroupScenarios.class.getName());
    Path script = directory.resolve("init");
    Files.writeString(
        script,
        """
        #!/bin/sh
        export PATH=/usr/sbin:/usr/bin:/sbin:/bin
        mount -t proc proc /proc
        mount -t sysfs sysfs /sys
        mount -t cgroup2 cgroup2 /sys/fs/cgroup
        mkswap /dev/ubda && swapon /dev/ubda
        '%s'
        echo o >/proc/sysrq-trigger
        exec sleep infinity
        """
            .formatted(String.join("' '", java)));
    assertThat(script.toFile().setExecutable(true)).isTrue();
    return script;
  }

  private static String absolute(String classPath) {
    return String.join(
        ":",
        Arrays.stream(classPath.split(":"))
            .map(each -> Path.of(each).toAbsolutePath().toString())
            .toList());
  }
}
