package io.mycelium.cli.image;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The variables that the activation of a conda environment sets. They are found once, on the
 * author's machine, and become part of the program's {@code env} and so of its reuse key.
 */
final class Activation {
  /** The {@code PATH} that the scripts get. In their result it stands for the program's own. */
  private static final String PATH = Image.CONDA_PREFIX + "/bin:/usr/bin:/bin";

  /** The variables of the shell before the activation. None comes from the author. */
  private static final Map<String, String> BEFORE =
      Map.of(
          "PATH", PATH,
          "CONDA_PREFIX", Image.CONDA_PREFIX,
          "HOME", "/tmp",
          "TMPDIR", "/tmp",
          "LANG", "C.UTF-8");

  private static final Set<String> OF_THE_SHELL = Set.of("PWD", "OLDPWD", "SHLVL", "_");

  /** Extending one that is unset leaves an empty entry, which stands for the working folder. */
  private static final Set<String> SEARCH_PATHS =
      Set.of("LD_LIBRARY_PATH", "LIBRARY_PATH", "CPATH", "PYTHONPATH", "CLASSPATH");

  /** As under conda, the status of a script's last command does not count. */
  private static final String RUN =
      """
      for mycelium_script in "$CONDA_PREFIX"/etc/conda/activate.d/*.sh; do
        . "$mycelium_script" >&2
      done
      exec /usr/bin/env -0
      """;

  private Activation() {}

  /** The variables that a built environment adds or changes. Its layers stay as they are. */
  static Map<String, String> of(
      List<ImageSource.Layer> layers, String platform, Consumer<String> notes) throws IOException {
    try (WorkFolder work = new WorkFolder()) {
      Path env = Files.createDirectory(work.path().resolve("env"));
      for (ImageSource.Layer layer : layers) {
        var _ = work.run(List.of("tar", "-xf", layer.file().toString(), "-C", env.toString()));
      }
      Map<String, String> found = new TreeMap<>(BEFORE);
      for (Path file : files(env.resolve("etc/conda/env_vars.d"), "")) {
        putAll(found, object(env, file));
      }
      for (Path file : files(env.resolve("conda-meta"), "/state")) {
        putAll(found, object(env, file).path("env_vars"));
      }
      if (!files(env.resolve("etc/conda/activate.d"), ".sh").isEmpty()) {
        found = afterScripts(new PostLinkScripts(work, env), found, platform, notes);
      }
      found.entrySet().removeAll(BEFORE.entrySet());
      if (found.size() > Program.MAX_WORDS) {
        throw new IOException(
            "it sets %d variables, and the limit is %d".formatted(found.size(), Program.MAX_WORDS));
      }
      return found;
    } catch (IOException e) {
      throw new IOException(
          "its activation failed. Remove the cause, or write %s in component.yaml, and set the variables that the program needs in 'env': %s"
              .formatted(CondaEnvironment.NO_ACTIVATION, e.getMessage()),
          e);
    }
  }

  /**
   * The {@code env} of a program with these variables. Its own win, apart from the PATH.
   *
   * @param image the {@code ENV} of its image, which the scripts have not seen
   */
  static Map<String, String> appliedTo(
      Map<String, String> own, Map<String, String> activated, Map<String, String> image) {
    Map<String, String> all = new TreeMap<>(activated);
    List<String> replacing =
        all.entrySet().stream()
            .filter(each -> !own.containsKey(each.getKey()))
            .filter(
                each -> !each.getValue().equals(image.getOrDefault(each.getKey(), each.getValue())))
            .map(each -> each.getKey() + "=" + each.getValue())
            .toList();
    if (!replacing.isEmpty()) {
      throw new RefusedException(
          "the activation would replace variables of the image's ENV with %s: set each in 'env' of component.yaml, to one of the two values or to both joined"
              .formatted(replacing));
    }
    all.putAll(own);
    String path = activated.get("PATH");
    if (path != null) {
      all.put(
          "PATH",
          (path.contains(PATH) ? path : path + ":" + PATH)
              .replace(PATH, own.getOrDefault("PATH", PATH)));
    }
    return all;
  }

  private static Map<String, String> afterScripts(
      PostLinkScripts machine, Map<String, String> before, String platform, Consumer<String> notes)
      throws IOException {
    if (!platform.equals(Platform.HERE)) {
      throw new IOException(
          "its scripts need a machine that is %s, but this is %s"
              .formatted(platform, Platform.HERE));
    }
    machine.requireMount();
    List<String> words = new ArrayList<>(List.of("--tmpfs", "/tmp", "--chdir", "/tmp"));
    words.addAll(List.of("env", "-i"));
    before.forEach((name, value) -> words.add(name + "=" + value));
    words.addAll(List.of("/bin/bash", "--norc", "-c", RUN));
    WorkFolder.Ended ended = machine.work().attempt(machine.atPrefix(words.toArray(String[]::new)));
    String said = WorkFolder.quoted(ended.errors());
    if (ended.status() != 0 || ended.output().isEmpty()) {
      throw new IOException(
          "a script ended the shell with status %d:%n%s".formatted(ended.status(), said));
    }
    if (!said.isEmpty()) {
      notes.accept(TerminalText.block("note: the activation scripts say: " + said, 2));
    }
    Map<String, String> after = new TreeMap<>();
    for (String each : ended.output().split("\0", -1)) {
      String[] pair = each.split("=", 2);
      if (pair.length == 2 && !OF_THE_SHELL.contains(pair[0])) {
        String value =
            SEARCH_PATHS.contains(pair[0]) ? pair[1].replaceAll("^:+|:+$|:+(?=:)", "") : pair[1];
        put(after, pair[0], value);
      }
    }
    return after;
  }

  private static JsonNode object(Path env, Path file) throws IOException {
    String problem = "%s is no JSON object".formatted(env.relativize(file));
    JsonNode content;
    try {
      content = Json.MAPPER.readTree(file.toFile());
    } catch (JsonProcessingException e) {
      throw new IOException(problem, e);
    }
    if (!content.isObject() && !content.isMissingNode()) {
      throw new IOException(problem);
    }
    return content;
  }

  private static void putAll(Map<String, String> into, JsonNode object) throws IOException {
    for (Map.Entry<String, JsonNode> each : object.properties()) {
      put(into, each.getKey(), each.getValue().asText());
    }
  }

  private static void put(Map<String, String> into, String name, String value) throws IOException {
    try {
      into.put(name, Program.checkVariable(name, value));
    } catch (VerificationException e) {
      throw new IOException("no program can get %.80s: %s".formatted(name, e.getMessage()), e);
    }
  }

  private static List<Path> files(Path folder, String ending) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(file -> file.toString().endsWith(ending) && !Files.isDirectory(file))
          .sorted()
          .toList();
    }
  }
}
