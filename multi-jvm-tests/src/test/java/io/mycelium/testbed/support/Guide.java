package io.mycelium.testbed.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.Internals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs the blocks of a page of the manual against a fleet. */
public record Guide(Fleet fleet) {
  /** Writes its files, runs its commands, and compares their output with its texts. */
  public void run(String page) throws IOException, InterruptedException {
    run(fleet.projectHome().resolve(page), shell());
  }

  /** A shell in the work folder, whose {@code mycelium} uses the fleet. */
  public Shell shell() throws IOException {
    Path work = fleet.work();
    Path programs = Files.createDirectories(work.resolve("programs"));
    Shell.program(
        programs.resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 MYCELIUM_DATA=%s exec %s \"$@\""
            .formatted(fleet.directory(), Internals.launcher(fleet.verbs())));
    return new Shell(work, programs, work);
  }

  /** Runs a page in a shell whose {@code mycelium} the caller has provided. */
  public static void run(Path page, Shell shell) throws IOException, InterruptedException {
    Path work = shell.folder();
    String output = "";
    for (Tutorial.Block block : Tutorial.read(page).blocks()) {
      if (block.isFile()) {
        Path file = work.resolve(block.argument());
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, block.text());
      } else if (block.language().equals("text")) {
        assertThat(Tutorial.missing(block.text(), output)).as("%s", output).isEmpty();
      } else {
        Shell.Ended ended = shell.run(block.text());
        output = ended.output();
        assertThat(ended.code() != 0).as("%s", output).isEqualTo(block.argument().equals("fails"));
      }
    }
  }
}
