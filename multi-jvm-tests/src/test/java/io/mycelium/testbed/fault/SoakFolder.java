package io.mycelium.testbed.fault;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.mycelium.testbed.TestPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The files of a soak run. The fleet runs in {@code fleet}. {@code passed-N} is its copy after part
 * N, and {@code progress.json} changes only once that copy is whole.
 */
record SoakFolder(Path root) {
  private static final ObjectMapper JSON = new ObjectMapper();

  Optional<SoakProgress> progress() throws IOException {
    Path file = root.resolve("progress.json");
    return Files.exists(file)
        ? Optional.of(JSON.readValue(file.toFile(), SoakProgress.class))
        : Optional.empty();
  }

  /** Removes an earlier run; returns the folder for the fleet. */
  Path clear() throws IOException {
    Files.createDirectories(root);
    return run("rm -rf progress.json fleet passed-*", 0);
  }

  /** Puts the disks of the last passed part in place; returns the folder of the fleet. */
  Path restore() throws IOException {
    return run("rm -rf fleet; cp -a passed-$2 fleet", progress().orElseThrow().parts().size());
  }

  /** Keeps the disks of the closed fleet, for the next part. */
  void keep(SoakProgress progress) throws IOException {
    JSON.writerWithDefaultPrettyPrinter().writeValue(root.resolve("next.json").toFile(), progress);
    var _ =
        run(
            """
            rm -rf passed-$2
            cp -a fleet passed-$2
            mv next.json progress.json
            rm -rf passed-$(($2 - 1))
            """,
            progress.parts().size());
  }

  private Path run(String script, int part) {
    TestPrograms.done(
        TestPrograms.builder(TestPrograms.script("cd \"$1\"; " + script, root, part)));
    return root.resolve("fleet");
  }
}
