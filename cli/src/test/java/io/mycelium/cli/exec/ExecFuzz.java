package io.mycelium.cli.exec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.fleet.operator.RefusedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A target for a fuzzer: the paths of a command, and a job script of Snakemake. The first line of
 * an input is a declared output, and the second both an item and the name of a file from a node.
 * Such a name stays in its folder, and an accepted path comes back as itself.
 */
public final class ExecFuzz {
  private static final Places PLACES = new Places(Path.of("/home/ada"));

  private ExecFuzz() {}

  /** The signature that the fuzzer looks for. */
  public static void fuzzerTestOneInput(byte[] input) {
    try {
      read(new String(input, UTF_8));
    } catch (RefusedException expected) {
      // The command line prints its message.
    }
  }

  private static void read(String text) {
    String[] lines = (text + "\n").split("\n", 3);
    Optional<Path> sent = PLACES.path(lines[1]);
    if (!sent.equals(sent.map(Path::normalize))
        || (lines[1].startsWith("work")
            && !sent.stream().allMatch(path -> path.startsWith(PLACES.workdir())))) {
      throw new AssertionError("the name leaves its folder");
    }
    if (text.startsWith("#")) {
      var _ = SnakemakeJob.parse(text, List.of()).options();
      return;
    }
    OutputPattern output =
        OutputPattern.of(Items.filled(List.of(lines[0]), lines[1]).getFirst(), PLACES);
    var _ = sent.map(output::covers);
    Path path = output.path();
    if (!PLACES.path(PLACES.name(path, false)).filter(output::covers).equals(Optional.of(path))) {
      throw new AssertionError(path + " does not come back");
    }
  }
}
