package io.mycelium.distribution.ignore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Keeps files that look like secrets from being sent with their folder. The Python client has the
 * same rules for input files in {@code _secrets.py}, and the dashboard gets them from {@link
 * #signs}.
 */
public final class LikelySecrets {
  private static final int MAX_SEARCHED_BYTES = 16 << 10;
  private static final String PRIVATE_KEY = "PRIVATE KEY";

  private static final Pattern SECRET_NAME =
      Pattern.compile(
          "(.*/)?([^/]*\\.(env|envrc|p12|pfx)|\\.env[._-](?![^/]*(example|sample|template|dist)$)[^/]+"
              + "|\\.(netrc|pgpass|git-credentials|vault-token|aws/credentials|docker/config\\.json|kube/config))");

  /** A sign only if git ignores the file. Built code and the tokens of a model do not match. */
  private static final Pattern TELLING_NAME =
      Pattern.compile(
          "(?is)(.*/)?(\\.?secrets/.+|([^/]*[._-])?(passw(or)?ds?|secrets?|token)"
              + "(([._-][^/]*)?\\.(txt|json|ya?ml|toml|ini|conf|cfg|properties|key)|[_-][^/.]*)?)");

  /** The first line of a key with some of its data, also inside a text of JSON. */
  private static final Pattern KEY =
      Pattern.compile(
          "-----BEGIN [A-Z0-9 ]*PRIVATE KEY( BLOCK)?-----(\\s|\\\\[rn]){1,40}([A-Za-z0-9+/]{32}|[A-Z][\\w-]+: )");

  /** The files in which git and package managers keep the addresses of private sources. */
  private static final Pattern CHANNELS =
      Pattern.compile(
          "(.*/)?(\\.(conda|mamba|npm|pypi)rc|(environment|conda)[^/]*\\.ya?ml|requirements[^/]*\\.txt|[^/]+\\.lock|\\.git/config)");

  /**
   * A password or a token in an address or a setting, other than a variable that stands for one.
   */
  private static final Pattern LOGIN =
      Pattern.compile(
          "https?://[^/\\s:@]*:[^/\\s$]+@|(?m:^)[^#\\n]*?https?://[^/\\s]+/t/[\\w-]{20,}/"
              + "|(?m:^password|_password|\\b_auth|_authToken) *= *(\"[^\\s$]|[^\\s$\"])");

  /** Libraries are public, and many have keys for their tests. */
  private static final Pattern LIBRARY = Pattern.compile("(^|/)(node_modules|site-packages)/");

  private LikelySecrets() {}

  /** The patterns of {@link #isOne} by name. They must also be valid in JavaScript. */
  public static Map<String, String> signs() {
    return Map.of(
        "library", LIBRARY.pattern(),
        "name", SECRET_NAME.pattern(),
        "key", KEY.pattern(),
        "channels", CHANNELS.pattern(),
        "login", LOGIN.pattern());
  }

  /**
   * As {@link #refusal}, and also for the git-ignored files with a telling name. Input files are
   * not held to that, since git ignores most data.
   */
  public static Optional<String> refusalInProgram(
      IgnoreFiles rules, IgnoreFiles git, Collection<Path> files) throws IOException {
    Path top = rules.top();
    List<String> found = new ArrayList<>();
    for (Path file : files) {
      if ((isOne(top, file) || isKeptFromGit(git, top, file)) && !rules.allows(file)) {
        found.add(top.relativize(file).toString());
      }
    }
    return refusal(found, remedy(top, ""));
  }

  private static boolean isKeptFromGit(IgnoreFiles git, Path top, Path file) throws IOException {
    String path = top.relativize(file).toString();
    return TELLING_NAME.matcher(path).matches()
        && !LIBRARY.matcher(path).find()
        && git.highestIgnored(file).isPresent()
        && !isInstalled(top, file);
  }

  /**
   * Why these files can't be sent; empty if the rules allow each likely secret among them.
   *
   * @param otherWay words on another way to allow a file, or none
   */
  public static Optional<String> refusal(IgnoreFiles rules, Collection<Path> files, String otherWay)
      throws IOException {
    return refusal(among(rules, files), remedy(rules.top(), otherWay));
  }

  private static UnaryOperator<String> remedy(Path top, String otherWay) {
    return path -> IgnoreFiles.remedy(top, path) + otherWay;
  }

  /** The refusal of these paths, if there are any, with the remedy for the first. */
  static Optional<String> refusal(List<String> found, UnaryOperator<String> remedy) {
    return found.stream()
        .findFirst()
        .map(
            first ->
                ("these files look like secrets, and others could read them in the fleet: %s. %s."
                        + " To give a component a secret, use 'mycelium secret set'")
                    .formatted(PathList.of(found), remedy.apply(first)));
  }

  /** The paths of the likely secrets that no line of the rules allows. */
  static List<String> among(IgnoreFiles rules, Collection<Path> files) throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : files) {
      if (isOne(rules.top(), file) && !rules.allows(file)) {
        found.add(rules.top().relativize(file).toString());
      }
    }
    return found;
  }

  /** Whether a file below a folder looks like a secret, by its path or its first bytes. */
  public static boolean isOne(Path top, Path file) throws IOException {
    // The folder's own name may be a part of the sign, as in .aws/credentials.
    Path folder = Objects.requireNonNullElse(top.toAbsolutePath().normalize().getFileName(), top);
    String path = folder.resolve(top.relativize(file)).toString();
    return !LIBRARY.matcher(path).find()
        && (SECRET_NAME.matcher(path).matches() || holdsSecret(path, file))
        && !isInstalled(top, file);
  }

  /** Whether the file belongs to a package that pip has installed into a subfolder. */
  private static boolean isInstalled(Path top, Path file) throws IOException {
    Path below = top.relativize(file);
    for (int depth = 1; depth < below.getNameCount() - 1; depth++) {
      try (DirectoryStream<Path> records =
          Files.newDirectoryStream(top.resolve(below.subpath(0, depth)), "*.dist-info")) {
        if (records.iterator().hasNext()) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean holdsSecret(String path, Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      String start = new String(in.readNBytes(MAX_SEARCHED_BYTES), ISO_8859_1);
      return (start.contains(PRIVATE_KEY) && KEY.matcher(start).find())
          || (CHANNELS.matcher(path).matches() && LOGIN.matcher(start).find());
    }
  }
}
