package io.mycelium.testbed.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Internals;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.WorkerFleet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs bash scripts as a user of a fleet does, in the folder of a project. */
final class Terminal {
  private static final String FUNCTIONS =
      """
      exits() { local status=0; "${@:2}" || status=$?; [ $status = "$1" ] || { echo "status $status, not $1: ${*:2}"; return 1; }; }
      eventually() { timeout 90 bash -c "until $1; do :; done"; }
      """;

  private final Path work;

  Terminal(WorkerFleet fleet) throws IOException {
    work = fleet.work();
    Shell.program(
        Files.createDirectories(work.resolve("bin")).resolve("mycelium"),
        "exec '%s/mycelium' \"$@\"".formatted(Internals.home()));
  }

  /** Runs a script that must succeed in this folder, and returns all that it has printed. */
  String run(String folder, String script) throws IOException, InterruptedException {
    String start =
        """
        export MYCELIUM_DATA=$WORK/founder MYCELIUM_SKIP_BUILD=1
        mkdir -p "$WORK/%1$s" && cd "$WORK/%1$s"
        trap 'echo "failed: $BASH_COMMAND"' ERR
        """
            .formatted(folder);
    Shell.Ended ended = new Shell(work, work.resolve("bin"), work).run(FUNCTIONS + start + script);
    assertThat(ended.code()).as(ended.output()).isZero();
    return ended.output();
  }
}
