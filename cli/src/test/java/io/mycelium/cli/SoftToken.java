package io.mycelium.cli;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** A PKCS #11 token in software: Debian's softhsm2. */
final class SoftToken {
  static final String PIN = "1234";

  private static final String REMEDY =
      "no token to test with; install it: apt-get install softhsm2";

  private SoftToken() {}

  /**
   * Makes a token in a directory, and returns the file that says how to reach it. The library reads
   * its settings once in a process, so there is one token for all tests of one.
   */
  static Path create(Path directory) throws Exception {
    Optional<Path> library =
        Stream.of("/usr/lib/softhsm/libsofthsm2.so", "/usr/lib64/softhsm/libsofthsm2.so")
            .map(Path::of)
            .filter(Files::exists)
            .findFirst();
    assertThat(library).as(REMEDY).isPresent();
    Path tokens = Files.createDirectories(directory.resolve("tokens"));
    Path settings =
        Files.writeString(
            directory.resolve("softhsm2.conf"), "directories.tokendir = " + tokens + "\n");
    setEnvironment("SOFTHSM2_CONF", settings.toString());
    initialize(settings);
    return Files.writeString(
        directory.resolve("pkcs11.cfg"),
        "name = test\nlibrary = %s\nslotListIndex = 0\n".formatted(library.orElseThrow()));
  }

  private static void initialize(Path settings) throws IOException, InterruptedException {
    ProcessBuilder tool =
        new ProcessBuilder(
            "softhsm2-util",
            "--init-token",
            "--free",
            "--label",
            "test",
            "--pin",
            PIN,
            "--so-pin",
            "4321");
    tool.environment().put("SOFTHSM2_CONF", settings.toString());
    tool.redirectErrorStream(true);
    Process made = tool.start();
    String said = new String(made.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(made.waitFor()).as(said).isZero();
  }

  /** The library is native and asks the C library, which no Java call changes. */
  @SuppressWarnings("restricted")
  private static void setEnvironment(String name, String value) throws Exception {
    Linker linker = Linker.nativeLinker();
    var function =
        linker.downcallHandle(
            linker.defaultLookup().find("setenv").orElseThrow(),
            FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, JAVA_INT));
    try (Arena arena = Arena.ofConfined()) {
      assertThat((int) function.invoke(arena.allocateFrom(name), arena.allocateFrom(value), 1))
          .isZero();
    } catch (Throwable e) {
      throw new AssertionError(e);
    }
  }
}
