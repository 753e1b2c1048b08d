package io.mycelium.testbed.authoring;

import io.mycelium.distribution.SparePorts;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.support.Guide;
import io.mycelium.testbed.support.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the first steps with the checkout's program, and a second directory as second machine. */
@Tag("workers")
final class FirstStepsEndToEnd {
  @Test
  void page_doesWhatItSays(@TempDir Path work) throws Exception {
    Path programs = Files.createDirectory(work.resolve("programs"));
    Shell.program(
        programs.resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 MYCELIUM_CONFIG='%1$s/config' MYCELIUM_DATA='%1$s/fleet' exec '%2$s' \"$@\""
            .formatted(work, Internals.home().resolve("mycelium")));
    Path page =
        Files.writeString(
            work.resolve("page.md"),
            Files.readString(Internals.home().resolve("docs/operating/first-steps.md"))
                .replaceFirst("(?s)```sh install.*?```", "")
                .replace("join founder", "join founder --data worker")
                .replace("founder", "127.0.66.1")
                .replace("8080", String.valueOf(SparePorts.next())));
    Shell shell = new Shell(work, programs, work);

    try {
      Guide.run(page, shell);
    } finally {
      var _ = shell.run("mycelium down --data worker || true; mycelium down");
    }
  }
}
