package io.mycelium.benchmarks.measure;

import io.mycelium.cli.startup.RunFailedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The choice between the checkout and an installation, for benches that time whole commands. */
public final class LauncherOption {
  @Option(
      names = "--installation",
      paramLabel = "DIR",
      description = "An unpacked archive, to be measured instead of the checkout.")
  private @Nullable Path installation;

  public Path path(BenchOptions options) {
    Path launcher =
        (installation == null ? options.home() : installation.resolve("bin")).resolve("mycelium");
    if (!Files.isExecutable(launcher)) {
      throw new RunFailedException(
          launcher + " is not there; give --installation the folder of an unpacked archive");
    }
    return launcher.toAbsolutePath();
  }
}
