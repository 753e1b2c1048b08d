package io.mycelium.cli.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.ignore.IgnoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Finds the files that tell git what to ignore. Without git, it reads those in the usual places.
 */
final class GitRules {
  private static final int LIMIT_SECONDS = 10;

  private GitRules() {}

  /** The rules of the repository around a folder, or else those of the folder's own files. */
  static IgnoreFiles of(Path folder) throws IOException {
    Path root = folder;
    while (root != null && !Files.exists(root.resolve(".git"))) {
      root = root.getParent();
    }
    if (root == null) {
      return IgnoreFiles.ofGit(folder, List.of());
    }
    Path global =
        ask(root, "config", "--path", "core.excludesFile").orElseGet(GitRules::usualGlobalFile);
    Path local =
        ask(root, "rev-parse", "--git-path", "info/exclude")
            .orElse(root.resolve(".git/info/exclude"));
    return IgnoreFiles.ofGit(root, List.of(global, local));
  }

  private static Path usualGlobalFile() {
    String settings = System.getenv().getOrDefault("XDG_CONFIG_HOME", "");
    String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
    return Path.of(settings.isEmpty() ? home + "/.config" : settings, "git/ignore");
  }

  /** The path that git prints; empty if it has none, or is not installed. */
  private static Optional<Path> ask(Path root, String... arguments) throws IOException {
    Process git;
    try {
      git =
          new ProcessBuilder(Stream.concat(Stream.of("git"), Stream.of(arguments)).toList())
              .directory(root.toFile())
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
    } catch (IOException notInstalled) {
      return Optional.empty();
    }
    try {
      if (!git.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException(
            "'git %s' gave no answer within %d s"
                .formatted(String.join(" ", arguments), LIMIT_SECONDS));
      }
      String path = new String(git.getInputStream().readAllBytes(), UTF_8).strip();
      return git.exitValue() == 0 ? Optional.of(root.resolve(path)) : Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("git was interrupted", e);
    } finally {
      git.destroyForcibly();
    }
  }
}
