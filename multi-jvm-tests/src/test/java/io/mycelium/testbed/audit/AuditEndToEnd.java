package io.mycelium.testbed.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Bundled;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.Tutorial;
import io.mycelium.testbed.support.Tutorial.Block;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the audit page with the packaged program, and compares their output. */
@Tag("fleet")
final class AuditEndToEnd {
  private static final String PAGE_VERSION = "0.2.0";
  private static final Path HOME =
      Path.of(System.getProperty("mycelium.home", "..")).toAbsolutePath().normalize();

  private final Path work;
  private final Shell shell;

  AuditEndToEnd(@TempDir Path work) throws IOException {
    this.work = work;
    this.shell = new Shell(work, work, work);
    Files.createSymbolicLink(work.resolve("components"), HOME.resolve("components"));
    Shell.program(
        work.resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 MYCELIUM_HEAL_AFTER=0s exec %s \"$@\""
            .formatted(HOME.resolve("mycelium")));
  }

  @AfterEach
  void end() throws Exception {
    shell.run("./mycelium down --data incident");
    try {
      Waiting.awaitTrue(
          "the end of all processes", Waiting.LIMIT, () -> TestProcesses.of(work).isEmpty());
    } finally {
      TestProcesses.of(work).forEach(ProcessHandle::destroyForcibly);
    }
  }

  @Test
  void incident_fromTopToBottom_showsWhatThePageSays() throws Exception {
    List<String> wrong = new ArrayList<>();
    String output = "";
    for (Block block : Tutorial.read(HOME.resolve("docs/operating/audit.md")).blocks()) {
      String text = block.text().replace(PAGE_VERSION, Bundled.version("network-services"));
      if (block.language().equals("text")) {
        // The width of a column depends on its longest cell.
        List<String> missing = Tutorial.missing(squeezed(text), squeezed(output));
        if (!missing.isEmpty()) {
          wrong.add("line %d: %s is not in%n%s".formatted(block.line(), missing, output));
        }
      } else {
        Shell.Ended ended = shell.run(withVariables(text));
        output = ended.output();
        assertThat(ended.code() != 0)
            .as("line %d: %s", block.line(), output)
            .isEqualTo(block.argument().equals("fails"));
      }
    }
    assertThat(wrong).isEmpty();
  }

  private static String squeezed(String text) {
    return text.replaceAll(" +", " ").replace(" … ", " …");
  }

  /** Keeps the page's own variables, which are in lower case, from block to block. */
  private static String withVariables(String commands) {
    return "touch page.sh; source page.sh\n%sdeclare -p | grep '^declare -- [a-z]' >page.sh || true"
        .formatted(commands);
  }
}
