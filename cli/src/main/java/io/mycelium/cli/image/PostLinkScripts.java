package io.mycelium.cli.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.TextFile;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Runs the post-link scripts of an installed conda environment. Its programs work only at {@value
 * Image#CONDA_PREFIX}, so bubblewrap mounts it there. As under conda, the scripts have the author's
 * files and network.
 */
record PostLinkScripts(WorkFolder work, Path env) {
  private static final Path PREFIX = Path.of(Image.CONDA_PREFIX);

  /** Activates the environment and runs one script, with the variables that conda gives it. */
  private static final String RUN =
      """
      export PREFIX="$1" CONDA_PREFIX="$1" PATH="$1/bin:$PATH"
      export PKG_NAME="$2" PKG_VERSION="$3" PKG_BUILDNUM="$4"
      set --
      for script in "$PREFIX"/etc/conda/activate.d/*.sh; do
        if [ -f "$script" ]; then . "$script" >/dev/null; fi
      done
      cd "$PREFIX/bin" && exec bash "$PREFIX/bin/.$PKG_NAME-post-link.sh"
      """;

  /** A package of the environment. */
  record Installed(String name, String version, String buildNumber, List<String> dependencies) {}

  /** The packages with a script for {@code pre-link} or {@code post-link}, dependencies first. */
  List<Installed> packagesWith(String action) throws IOException {
    NavigableMap<String, Installed> left = new TreeMap<>();
    try (DirectoryStream<Path> records =
        Files.newDirectoryStream(env.resolve("conda-meta"), "*.json")) {
      for (Path record : records) {
        Installed installed = installed(Json.MAPPER.readTree(record.toFile()));
        left.put(installed.name(), installed);
      }
    }
    List<Installed> ordered = new ArrayList<>();
    while (!left.isEmpty()) {
      moveAfterDependencies(left.firstKey(), left, ordered);
    }
    return ordered.stream()
        .filter(each -> Files.exists(env.resolve("bin/.%s-%s.sh".formatted(each.name(), action))))
        .toList();
  }

  private static Installed installed(JsonNode record) {
    return new Installed(
        record.path("name").asText(),
        record.path("version").asText(),
        record.path("build_number").asText(),
        record
            .path("depends")
            .valueStream()
            .map(spec -> spec.asText().split("[^\\w.-]", 2)[0])
            .toList());
  }

  private static void moveAfterDependencies(
      String name, Map<String, Installed> left, List<Installed> ordered) {
    Installed next = left.remove(name);
    if (next != null) {
      next.dependencies().forEach(each -> moveAfterDependencies(each, left, ordered));
      ordered.add(next);
    }
  }

  /** Fails if this machine can't mount the environment. */
  void requireMount() throws IOException {
    try {
      var _ = work.run(atPrefix("bash", "-c", ":"));
    } catch (IOException e) {
      throw new IOException(
          "they need bash, bubblewrap and user namespaces, but " + e.getMessage(), e);
    }
  }

  /** Some scripts report a failure and still exit with 0, so their messages become notes. */
  void run(Installed owner, Consumer<String> notes) throws IOException {
    WorkFolder.Ended ended =
        work.attempt(
            atPrefix(
                "bash",
                "-c",
                RUN,
                "bash",
                Image.CONDA_PREFIX,
                owner.name(),
                owner.version(),
                owner.buildNumber()));
    Path file = env.resolve(".messages.txt");
    String messages =
        ended.errors() + (Files.exists(file) ? TextFile.lenient(Files.readAllBytes(file)) : "");
    Files.deleteIfExists(file);
    if (ended.status() != 0) {
      throw new IOException(
          "the post-link script of %s failed with status %d. Remove the cause, or if the program works without the script, list the package under '%s' in component.yaml:%n%s"
              .formatted(
                  owner.name(),
                  ended.status(),
                  CondaEnvironment.SKIP_FIELD,
                  WorkFolder.quoted(ended.output() + messages)));
    }
    if (!messages.isBlank()) {
      notes.accept(
          TerminalText.block(
              "note: the post-link script of %s says: %s"
                  .formatted(owner.name(), WorkFolder.quoted(messages)),
              2));
    }
  }

  /** The root is put together from its parts, since the author may not create the mount point. */
  List<String> atPrefix(String... command) throws IOException {
    List<String> words = new ArrayList<>(List.of("bwrap", "--die-with-parent"));
    addMountsBesidePrefix(Path.of("/"), words);
    words.addAll(List.of("--bind", env.toString(), Image.CONDA_PREFIX));
    words.addAll(List.of(command));
    return words;
  }

  private static void addMountsBesidePrefix(Path folder, List<String> words) throws IOException {
    try (DirectoryStream<Path> entries =
        Files.newDirectoryStream(folder, entry -> !entry.equals(PREFIX) && Files.exists(entry))) {
      for (Path entry : entries) {
        String name = entry.toString();
        if (PREFIX.startsWith(entry)) {
          addMountsBesidePrefix(entry, words);
        } else if (Files.isSymbolicLink(entry)) {
          words.addAll(List.of("--symlink", Files.readSymbolicLink(entry).toString(), name));
        } else {
          words.addAll(List.of("--dev-bind", name, name));
        }
      }
    }
  }
}
