package io.mycelium.testbed.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.WorkerFleet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
    String worker = startWithAWorker();
    Path input = Files.writeString(fleet.work().resolve("in.txt"), "sound");
    Files.writeString(storeAndDeleteTheCopy(input), "wrong");
    String[] onWorker = {"run", "show", "main", "--file", input.toString(), "--on", worker};

    assertThat(verbs.refused(onWorker)).contains("no node has file", "upload it again");

    assertThat(verbs.done(onWorker)).contains("sound");
  }

  @Test
  void task_whoseInputCannotBeRead_isListed_andEndsWhenTheCopyIsGone() throws IOException {
    String worker = startWithAWorker();
    verbs.done("config", "set", "problems.held-up-after", "3s");
    // A folder of the file's size gives read errors, also to root.
    Path folder = Files.createDirectories(fleet.work().resolve("folder/entry")).resolveSibling("");
    String content = "x".repeat((int) Files.size(folder));
    Path input = Files.writeString(fleet.work().resolve("in.txt"), content);
    Path copy = Files.move(folder, storeAndDeleteTheCopy(input));

    verbs.done(
        "task",
        "submit",
        "--component",
        "show",
        "--operation",
        "main",
        "--file",
        input.toString(),
        "--on",
        worker,
        "--id",
        "reader");
    await("task reader can't fetch its inputs", "get", "problems");
    assertThat(verbs.done("describe", "task", "reader")).contains(copy.getFileName().toString());

    verbs.refused("run", "show", "main", "--file", input.toString(), "--on", "node-1");
    await("can't be read on this node, such as " + copy.getFileName(), "get", "problems");

    Files.move(copy, folder);
    Waiting.awaitTrue(
        "the end of the problem",
        Duration.ofSeconds(90),
        () -> !verbs.done("get", "problems").contains("can't be read on this node"));
    await("inputs-unavailable", "describe", "task", "reader");
    assertThat(verbs.done("run", "show", "main", "--file", input.toString(), "--on", worker))
        .contains(content);
  }

  @Test
  void onlyCopy_thatCannotBeRead_isReplacedByTheNextUpload() throws IOException {
    var _ = startWithAWorker();
    // Small files are uploaded in groups, and others in parts.
    for (int size : new int[] {100, 2 << 20}) {
      Path input = Files.writeString(fleet.work().resolve("in.txt"), "x".repeat(size));
      // A check follows no link, so this gives a real error of the system, also to root.
      // The node sets the times of the link's target, which therefore must not be the input.
      Path target = Files.copy(input, input.resolveSibling("target-" + size));
      Path copy = Files.createSymbolicLink(storeAndDeleteTheCopy(input), target);
      String[] run = {"run", "show", "main", "--file", input.toString(), "--on", "node-1"};
      verbs.refused(run);

      verbs.done(run);

      assertThat(Files.isSymbolicLink(copy)).isFalse();
      assertThat(copy).hasSameBinaryContentAs(input);
    }
  }

  private void await(String text, String... verb) {
    Waiting.awaitTrue(text, Duration.ofSeconds(90), () -> verbs.done(verb).contains(text));
  }

  private String startWithAWorker() throws IOException {
    verbs.done("up", "--detach", "--advertise", fleet.address());
    String worker = fleet.join("worker").name();
    Path folder = Files.createDirectories(fleet.work().resolve("show"));
    Files.writeString(folder.resolve("component.yaml"), PROGRAM);
    verbs.done("publish", folder.toString());
    return worker;
  }

  /** Returns the path that the member's copy had. */
  private Path storeAndDeleteTheCopy(Path input) throws IOException {
    verbs.done("run", "show", "main", "--file", input.toString(), "--on", "node-1");
    String digest = Digest.of(Files.readAllBytes(input)).hex();
    Path copy =
        fleet
            .directory()
            .resolve("nodes/node-1/files/%s/%s".formatted(digest.substring(0, 2), digest));
    Files.delete(copy);
    return copy;
  }
}
