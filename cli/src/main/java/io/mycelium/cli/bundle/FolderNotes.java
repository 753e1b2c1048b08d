package io.mycelium.cli.bundle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the files of a bundle that its author may not mean to publish. */
final class FolderNotes {
  private static final int MAX_NAMED = 8;
  private static final int MAX_SEARCHED_BYTES = 16 << 10;
  private static final String PRIVATE_KEY = "PRIVATE KEY";

  private static final Pattern SECRET_NAME =
      Pattern.compile(
          "(.*/)?([^/]*\\.(env|envrc|p12|pfx)|\\.env\\.(?![^/]*(example|sample|template|dist)$)[^/]+"
              + "|\\.(netrc|pgpass|git-credentials|vault-token|aws/credentials|docker/config\\.json|kube/config))");

  /** The first line of a key with some of its data, also inside a text of JSON. */
  private static final Pattern KEY =
      Pattern.compile(
          "-----BEGIN [A-Z0-9 ]*PRIVATE KEY( BLOCK)?-----(\\s|\\\\[rn]){1,40}([A-Za-z0-9+/]{32}|[A-Z][\\w-]+: )");

  /** The files in which package managers keep the addresses of private channels. */
  private static final Pattern CHANNELS =
      Pattern.compile(
          "(.*/)?(\\.(conda|mamba|npm|pypi)rc|(environment|conda)[^/]*\\.ya?ml|requirements[^/]*\\.txt|[^/]+\\.lock)");

  /**
   * A password or a token in an address or a setting, other than a variable that stands for one.
   */
  private static final Pattern LOGIN =
      Pattern.compile(
          "https?://([^/\\s:@]*:[^/\\s$]+@|[^\\s\"]+/t/[\\w-]+/)"
              + "|(?m:^password|_password|_auth|_authToken) *= *+\"?+[^\\s$]");

  /** Libraries are public, and many have keys for their tests. */
  private static final Pattern LIBRARY = Pattern.compile("(^|/)(node_modules|site-packages)/");

  private FolderNotes() {}

  /** At most three lines: git-ignored files, likely secrets, and names in decomposed form. */
  static List<String> of(ProgramFiles content) throws IOException {
    List<String> secrets = new ArrayList<>();
    List<String> decomposed = new ArrayList<>();
    for (Map.Entry<String, Path> file : content.tree().files().entrySet()) {
      String path = file.getKey();
      if (!LIBRARY.matcher(path).find()
          && (SECRET_NAME.matcher(path).matches() || holdsSecret(path, file.getValue()))) {
        secrets.add(path);
      }
      if (!Normalizer.isNormalized(path, Normalizer.Form.NFC)) {
        decomposed.add(path);
      }
    }
    List<String> notes = new ArrayList<>();
    add(
        notes,
        "note: git ignores these, but they are bundled: %s. Only .myceliumignore leaves files out.",
        gitIgnored(content));
    add(
        notes,
        "warning: the bundle has what looks like secrets, and every node can read it: %s. List them in .myceliumignore, and pass values with 'mycelium secret set'. Replace any that you have published.",
        secrets);
    add(
        notes,
        "warning: these names have a letter and its accent as two characters, and on Linux the usual spelling does not find them: %s. Rename them in the form NFC.",
        decomposed);
    return notes;
  }

  /** Each ignored file, and each ignored folder with the number of its files. */
  private static List<String> gitIgnored(ProgramFiles content) throws IOException {
    IgnoreRules git = IgnoreRules.ofGit(content.top());
    Map<Path, Integer> counts = new TreeMap<>();
    Path last = null;
    for (Path file : content.tree().files().values()) {
      if (last == null || !file.startsWith(last)) {
        last = git.highestIgnored(file).orElse(null);
      }
      Optional.ofNullable(last).ifPresent(ignored -> counts.merge(ignored, 1, Integer::sum));
    }
    List<String> names = new ArrayList<>();
    counts.forEach(
        (ignored, count) -> {
          String path =
              content.top().startsWith(ignored)
                  ? "."
                  : content.top().relativize(ignored).toString();
          names.add(
              content.tree().files().containsKey(path)
                  ? path
                  : "%s/ (%d %s)".formatted(path, count, count == 1 ? "file" : "files"));
        });
    return names;
  }

  private static boolean holdsSecret(String path, Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      String start = new String(in.readNBytes(MAX_SEARCHED_BYTES), ISO_8859_1);
      return (start.contains(PRIVATE_KEY) && KEY.matcher(start).find())
          || (CHANNELS.matcher(path).matches() && LOGIN.matcher(start).find());
    }
  }

  /** Adds a note that names the paths, the least nested first. */
  private static void add(List<String> notes, String sentence, List<String> paths) {
    if (!paths.isEmpty()) {
      String named =
          paths.stream()
              .sorted(Comparator.comparingInt(path -> path.split("/(?! \\()", -1).length))
              .limit(MAX_NAMED)
              .collect(Collectors.joining(", "));
      int more = paths.size() - MAX_NAMED;
      notes.add(sentence.replace("%s", more > 0 ? "%s and %d more".formatted(named, more) : named));
    }
  }
}
