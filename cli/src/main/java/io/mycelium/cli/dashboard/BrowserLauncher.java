package io.mycelium.cli.dashboard;

import io.mycelium.distribution.DurableFile;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Opens a link in the user's browser. */
public final class BrowserLauncher {
  private BrowserLauncher() {}

  /**
   * Returns why no browser was started. Other users can read a command line, so the browser gets a
   * private file in {@code folder} that redirects to the link.
   */
  public static Optional<String> open(String link, Path folder, Map<String, String> environment) {
    String program = environment.getOrDefault("BROWSER", "");
    if (program.isBlank()) {
      boolean mac = System.getProperty("os.name").startsWith("Mac");
      if (!mac
          && !environment.containsKey("DISPLAY")
          && !environment.containsKey("WAYLAND_DISPLAY")) {
        return Optional.of("there is no display, and BROWSER is not set");
      }
      program = mac ? "open" : "xdg-open";
    }
    Path file = folder.resolve("dashboard.html").toAbsolutePath();
    // A URI has neither a double quote nor an angle bracket.
    String page =
        "<!doctype html><meta http-equiv=\"refresh\" content=\"0;url=%s\">"
            .formatted(link.replace("&", "&amp;"));
    try {
      PrivateFiles.createDirectories(folder);
      DurableFile.replace(file, page.getBytes(StandardCharsets.UTF_8), DurableFile.OWNER_ONLY);
      new ProcessBuilder(program, file.toUri().toString())
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .redirectError(ProcessBuilder.Redirect.DISCARD)
          .start();
      return Optional.empty();
    } catch (IOException | WardenException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }
}
