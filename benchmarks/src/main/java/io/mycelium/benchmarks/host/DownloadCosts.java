package io.mycelium.benchmarks.host;

import io.mycelium.distribution.FileTree;
import io.mycelium.host.ComponentHost;
import io.mycelium.host.Lease;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** A JVM that times the way from a web server to the first call, in milliseconds. */
final class DownloadCosts {
  static final String HOST = "host";
  static final String FIRST = "first";
  static final String CURL = "curl";

  private static final String SCRIPT =
      "curl -fsS --noproxy '*' -o \"$2\" \"$1\" && sha256sum \"$2\"";

  private DownloadCosts() {}

  /** Takes the id of the root key, the source, a folder, the bundle's address, and the rounds. */
  static void main(String[] arguments) throws IOException, InterruptedException {
    Path folder = Path.of(arguments[2]);
    for (int round = 0; round <= Integer.parseInt(arguments[4]); round++) {
      try (ComponentHost host =
          Application.host(arguments[0], URI.create(arguments[1]), folder).start()) {
        long begun = System.nanoTime();
        try (Lease<Echo> lease = Application.acquire(host)) {
          Application.call(lease.service());
          Application.report(round == 0 ? FIRST : HOST, Application.millisSince(begun));
        }
      }
      FileTree.delete(folder);
      curl(arguments[3], Files.createDirectories(folder).resolve("copy"));
      FileTree.delete(folder);
    }
  }

  private static void curl(String address, Path file) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    Process process =
        new ProcessBuilder("sh", "-c", SCRIPT, "sh", address, file.toString())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    if (process.waitFor() != 0) {
      throw new IOException("the baseline has failed: install curl and sha256sum");
    }
    Application.report(CURL, Application.millisSince(begun));
  }
}
