package io.mycelium.testbed.worker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.support.WorkerFleet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A worker needs an input whose only copy, on a member, is damaged. */
@Tag("workers")
final class DamagedInputEndToEnd {
  private static final String PROGRAM =
      """
      component: show
      memory: 16 MiB
      operations:
        main: {command: [sh, -c, 'cat "$MYCELIUM_INPUTS/in.txt"']}
      """;

  @AutoClose private final WorkerFleet fleet = new WorkerFleet();
  private final Verbs verbs = fleet.verbs();

  @Test
  void task_fails_andTheSameCommandThenUploadsTheFileAgain() throws IOException {
    verbs.done("up", "--detach", "--advertise", fleet.address());
    String worker = fleet.join("worker").name();
    Path folder = Files.createDirectories(fleet.work().resolve("show"));
    Files.writeString(folder.resolve("component.yaml"), PROGRAM);
    verbs.done("publish", folder.toString());
    String input = Files.writeString(fleet.work().resolve("in.txt"), "sound").toString();
    verbs.done("run", "show", "main", "--file", input, "--on", "node-1");
    String digest = Digest.of("sound".getBytes(UTF_8)).hex();
    Path copy =
        fleet
            .directory()
            .resolve("nodes/node-1/files/%s/%s".formatted(digest.substring(0, 2), digest));
    Files.delete(copy);
    Files.writeString(copy, "wrong");
    String[] onWorker = {"run", "show", "main", "--file", input, "--on", worker};

    assertThat(verbs.refused(onWorker)).contains("no node has file", "upload it again");

    assertThat(verbs.done(onWorker)).contains("sound");
  }
}
