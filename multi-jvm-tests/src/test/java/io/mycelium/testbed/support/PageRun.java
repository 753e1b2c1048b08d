package io.mycelium.testbed.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.support.Tutorial.Block;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs the commands of a page on a fleet, and compares their output with what the page shows. */
public final class PageRun {
  private PageRun() {}

  /** Runs each block of {@code sh} or {@code sh fails}, after replacing the given texts in it. */
  public static void run(Fleet fleet, String page, Map<String, String> replacements)
      throws IOException, InterruptedException {
    Path programs = Files.createDirectories(fleet.work().resolve("programs"));
    Shell.program(
        programs.resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 MYCELIUM_DATA=%s exec %s \"$@\""
            .formatted(fleet.directory(), Internals.launcher(fleet.verbs())));
    Shell shell = new Shell(fleet.projectHome(), programs, fleet.work());
    String output = "";
    for (Block block : Tutorial.read(fleet.projectHome().resolve(page)).blocks()) {
      if (block.language().equals("text")) {
        assertThat(Tutorial.missing(block.text(), output)).as(output).isEmpty();
      } else if (!block.isFile() && List.of("", "fails").contains(block.argument())) {
        String commands = block.text();
        for (var replacement : replacements.entrySet()) {
          commands = commands.replace(replacement.getKey(), replacement.getValue());
        }
        Shell.Ended ended = shell.run(commands);
        output = ended.output();
        assertThat(ended.code() != 0).as(output).isEqualTo(block.argument().equals("fails"));
      }
    }
  }
}
