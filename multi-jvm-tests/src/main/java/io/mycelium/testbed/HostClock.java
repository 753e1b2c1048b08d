package io.mycelium.testbed;

import io.mycelium.distribution.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The wall clock of a host's programs: libfaketime adds the offset that a file holds. */
final class HostClock {
  /** The dynamic linker replaces {@code $LIB} with the folder of the architecture. */
  private static final String LIBRARY = "/usr/$LIB/faketime/libfaketimeMT.so.1";

  private final Path file;
  private Duration offset = Duration.ZERO;

  HostClock(Path folder) {
    Programs.require("faketime", "faketime");
    this.file = folder.resolve("clock");
    step(Duration.ZERO);
  }

  /** The command with this clock. Its monotonic clocks and timers stay true. */
  List<String> around(String... command) {
    Stream<String> variables =
        Stream.of(
            "env",
            "LD_PRELOAD=" + LIBRARY,
            "FAKETIME_TIMESTAMP_FILE=" + file,
            "FAKETIME_CACHE_DURATION=1",
            "FAKETIME_DONT_FAKE_MONOTONIC=1",
            "FAKETIME_FORCE_MONOTONIC_FIX=0",
            "NO_FAKE_STAT=1");
    return Stream.concat(variables, Stream.of(command)).toList();
  }

  /** Programs follow within two seconds. */
  synchronized void step(Duration by) {
    offset = offset.plus(by);
    try {
      String line = (offset.isNegative() ? "" : "+") + offset.toSeconds() + "\n";
      AtomicFile.replace(file, draft -> Files.writeString(draft, line));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
