package io.mycelium.cli.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.cli.image.PostLinkScripts.Installed;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.TextFile;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The packages of an explicit lock file, which the author's micromamba installs into one layer. */
public final class CondaEnvironment implements ImageSource {
  /** The field of {@code component.yaml} with the packages whose link scripts do not run. */
  public static final String SKIP_FIELD = "skip-post-link";

  /** The field of {@code component.yaml} that turns the activation off. */
  public static final String ACTIVATE_FIELD = "activate";

  /** That field, as a message advises it. */
  public static final String NO_ACTIVATION = "'" + ACTIVATE_FIELD + ": false'";

  /** Differs from the words of 0.4.0, whose activation could lack variables and is not reused. */
  private static final String ACTIVATED = ", activated";

  private static final String SKIPPING = " with " + SKIP_FIELD + " ";
  private static final String MICROMAMBA = System.getenv().getOrDefault("MAMBA_EXE", "micromamba");
  private static final String SKIP_SCRIPTS = "--skip-run-link-scripts";
  private static final String EXPLICIT = "@EXPLICIT";
  private static final int MAX_FILE_BYTES = 1 << 20;
  private static final int MAX_COMMENT_BYTES = 16 << 10;
  private static final Map<String, String> SUBDIRS =
      Map.of(
          "linux-x86_64",
          "linux-64",
          "linux-aarch64",
          "linux-aarch64",
          "linux-ppc64le",
          "linux-ppc64le",
          "linux-s390x",
          "linux-s390x");
  private static final Pattern PACKAGE =
      Pattern.compile("\\w+://.*/([^/]+)/[^/]+\\.(?:conda|tar\\.bz2)(?:#.*)?");
  private static final Pattern PIP = Pattern.compile("(?m)^[^#\n]*\\bpip[\"']?\\s*:|^# pip ");

  private static final Pattern URL = Pattern.compile("\\w+://[^\\s\"',\\]]+");

  private final Path file;
  private final String platform;
  private final List<String> skipped;
  private final boolean activates;
  private final String subdir;
  private final Path lock;
  private final String packages;
  private final Optional<String> description;

  /**
   * The options of an environment in {@code component.yaml}.
   *
   * @param skipped the packages whose post-link scripts do not run
   */
  public record Options(List<String> skipped, boolean activates) {}

  /** Reads a lock file. For an {@code environment.yml}, it first writes one if that has changed. */
  public CondaEnvironment(
      Path file, String platform, Options options, Consumer<String> status, Consumer<String> notes)
      throws IOException {
    this.file = file;
    this.platform = platform;
    this.skipped = options.skipped().stream().distinct().sorted().toList();
    this.activates = options.activates();
    this.subdir =
        Optional.ofNullable(SUBDIRS.get(platform))
            .orElseThrow(
                () ->
                    new IOException(
                        "conda has no packages for %s: use one of %s"
                            .formatted(platform, new TreeSet<>(SUBDIRS.keySet()))));
    this.lock = Path.of(file.toString().replaceFirst("\\.ya?ml$", "." + subdir + ".lock"));
    String wanted = lock.equals(file) ? null : read(file);
    this.description = Optional.ofNullable(wanted);
    if (wanted != null) {
      String input = withoutLogins(String.join("\n", wanted.lines().toList()));
      String header =
          "# Solved by 'mycelium publish' for the input %s. Delete this file to solve again."
              .formatted(Digest.of(input.getBytes(UTF_8)).shortForm());
      if (Files.notExists(lock) || !read(lock).startsWith(header)) {
        status.accept("solving " + file.getFileName());
        String solved = header + "\n" + solve(wanted);
        AtomicFile.replaceShared(lock, draft -> Files.writeString(draft, solved));
        notes.accept("wrote %s: keep it with your sources".formatted(lock));
      }
    }
    this.packages = packages(read(lock));
  }

  /** The file that {@code component.yaml} names. */
  public Path file() {
    return file;
  }

  /** The text of that file if it is an {@code environment.yml}; empty for a lock. */
  public Optional<String> description() {
    return description;
  }

  private static String read(Path file) throws IOException {
    if (!Files.isRegularFile(file) || Files.size(file) > MAX_FILE_BYTES) {
      throw new IOException(
          "%s must be a file of at most %d bytes".formatted(file, MAX_FILE_BYTES));
    }
    String text = TextFile.read(file);
    if (PIP.matcher(text).find()) {
      throw new IOException(
          "%s lists packages for pip, which a conda lock does not cover: use their conda packages, or run 'pip install --target vendor' in the folder and add 'env: {PYTHONPATH: vendor}', or use an image"
              .formatted(file));
    }
    return text;
  }

  /** The lock without its comments. */
  private String packages(String text) throws IOException {
    List<String> lines =
        text.lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .toList();
    if (lines.size() < 2 || !lines.getFirst().equals(EXPLICIT)) {
      throw new IOException(
          "%s has no line %s with packages below it: name an environment.yml that has dependencies, or the output of 'micromamba env export --explicit'"
              .formatted(lock, EXPLICIT));
    }
    for (String line : lines.subList(1, lines.size())) {
      Matcher url = PACKAGE.matcher(line);
      if (!url.matches() || !List.of(subdir, "noarch").contains(url.group(1))) {
        throw new IOException(
            "'%.200s' in %s is no URL of a package for %s: lock the environment for that, or pass --platform"
                .formatted(withoutLogins(line), lock, subdir));
      }
    }
    return String.join("\n", lines) + "\n";
  }

  /** Micromamba would choose builds for the GPU and the processor of this machine. */
  private String solve(String environment) throws IOException {
    Map<String, String> plainNode = new HashMap<>(Map.of("CONDA_OVERRIDE_CUDA", ""));
    if (subdir.endsWith("-64")) {
      plainNode.put("CONDA_OVERRIDE_ARCHSPEC", "x86_64");
    }
    try (WorkFolder work = new WorkFolder(plainNode)) {
      Path wanted = Files.writeString(work.path().resolve("environment.yml"), environment);
      String plan;
      try {
        plan = create(work, wanted, "--dry-run", "--quiet", "--json");
      } catch (IOException e) {
        // Only the output for people names the packages that conflict.
        var _ = create(work, wanted, "--dry-run");
        throw e;
      }
      return Json.MAPPER
          .readTree(plan)
          .at("/actions/LINK")
          .valueStream()
          .map(
              each ->
                  withoutLogins(each.path("url").asText())
                      + "#"
                      + each.path(each.path("sha256").asText("").isEmpty() ? "md5" : "sha256")
                          .asText())
          .collect(Collectors.joining("\n", EXPLICIT + "\n", "\n"));
    }
  }

  private String create(WorkFolder work, Path file, String... options) throws IOException {
    List<String> command = new ArrayList<>(List.of(MICROMAMBA, "create", "--yes"));
    command.addAll(
        List.of(
            "--platform",
            subdir,
            "--prefix",
            work.path().resolve("env").toString(),
            "--file",
            file.toString()));
    command.addAll(List.of(options));
    return work.run(command);
  }

  /** A channel's URL may have a password, or a token in its path. */
  static String withoutLogins(String text) {
    return text.replaceAll("://[^/\\s\"]*@", "://")
        .replaceAll("(://[^\\s\"]+?)/t/[^/\\s\"]+", "$1");
  }

  /** A lock that was solved here has no logins, so the download takes those of the channels. */
  private String packagesWithLogins() {
    String all = packages;
    Matcher channels = URL.matcher(description.orElse(""));
    while (channels.find()) {
      String channel = channels.group().replaceFirst("/*$", "/");
      all = all.replace(withoutLogins(channel), channel);
    }
    return all;
  }

  @Override
  public Image image() {
    // The digest ignores the skipped scripts, so that a revocation holds whichever they are.
    String without =
        skipped.isEmpty()
            ? ""
            : SKIPPING + Digest.of(String.join(" ", skipped).getBytes(UTF_8)).shortForm();
    return new Image(
        lock.getFileName() + (activates ? ACTIVATED : "") + without,
        Digest.of(withoutLogins(packages).getBytes(UTF_8)),
        true);
  }

  /** Whether two environments have the same packages, and skip the same scripts. */
  static boolean sameFiles(Image one, Image other) {
    return one.conda()
        && other.conda()
        && one.digest().equals(other.digest())
        && skipping(one).equals(skipping(other));
  }

  private static String skipping(Image image) {
    int at = image.source().lastIndexOf(SKIPPING);
    return at < 0 ? "" : image.source().substring(at);
  }

  @Override
  public Map<String, String> activate(
      List<Layer> layers, Consumer<String> status, Consumer<String> notes) throws IOException {
    if (!activates) {
      return Map.of();
    }
    status.accept("activating the environment");
    return Activation.of(layers, platform, notes);
  }

  /** Also the other locks and the {@code environment.yml} beside it, since any may have logins. */
  @Override
  public List<Path> local() throws IOException {
    List<Path> found = new ArrayList<>(List.of(file, lock));
    try (DirectoryStream<Path> others =
        Files.newDirectoryStream(
            file.toAbsolutePath().resolveSibling(""),
            "{*.lock,*.txt,environment.yml,environment.yaml}")) {
      for (Path other : others) {
        if (Files.isRegularFile(other) && (other.toString().endsWith("ml") || isLock(other))) {
          found.add(other);
        }
      }
    }
    return found;
  }

  private static boolean isLock(Path other) throws IOException {
    try (InputStream in = Files.newInputStream(other)) {
      return TextFile.lenient(in.readNBytes(MAX_COMMENT_BYTES)).lines().anyMatch(EXPLICIT::equals);
    }
  }

  @Override
  public List<Layer> layers(Path folder, Consumer<String> status, Consumer<String> notes)
      throws IOException {
    Path layer = folder.resolve("environment.tar");
    try (WorkFolder work = new WorkFolder()) {
      status.accept(
          "installing %d packages with micromamba".formatted(packages.lines().count() - 1));
      List<String> options =
          new ArrayList<>(List.of("--relocate-prefix", Image.CONDA_PREFIX, "--no-allow-softlinks"));
      // Micromamba would run the scripts in the temporary folder, and ignore their failures.
      boolean defersScripts =
          work.run(List.of(MICROMAMBA, "create", "--help")).contains(SKIP_SCRIPTS);
      if (defersScripts) {
        options.add(SKIP_SCRIPTS);
      }
      Path urls = Files.writeString(work.path().resolve("lock.txt"), packagesWithLogins());
      var _ = create(work, urls, options.toArray(String[]::new));
      Path env = work.path().resolve("env");
      runScripts(new PostLinkScripts(work, env), defersScripts, status, notes);
      try (DirectoryStream<Path> records =
          Files.newDirectoryStream(env.resolve("conda-meta"), Files::isRegularFile)) {
        for (Path record : records) {
          Files.writeString(record, withoutLogins(Files.readString(record)));
        }
      }
      status.accept("packing the environment");
      var _ = work.run(List.of("tar", "-cf", layer.toString(), "-C", env.toString(), "."));
    }
    return List.of(new Layer(layer, null));
  }

  private void runScripts(
      PostLinkScripts scripts, boolean deferred, Consumer<String> status, Consumer<String> notes)
      throws IOException {
    List<String> unsupported =
        scripts.packagesWith("pre-link").stream()
            .map(Installed::name)
            .filter(name -> !skipped.contains(name))
            .toList();
    if (!unsupported.isEmpty()) {
      throw new IOException(
          "the pre-link scripts of %1$s are not supported: use an image, or if the program works without the scripts of these packages, add '%2$s: %1$s' to component.yaml"
              .formatted(unsupported, SKIP_FIELD));
    }
    List<Installed> due =
        scripts.packagesWith("post-link").stream()
            .filter(each -> !skipped.contains(each.name()))
            .toList();
    if (due.isEmpty()) {
      return;
    }
    try {
      requireMachineFor(scripts, deferred);
    } catch (IOException e) {
      throw new IOException(
          "the post-link scripts of %s can't run: %s. If the program works without them, list these packages under '%s' in component.yaml"
              .formatted(due.stream().map(Installed::name).toList(), e.getMessage(), SKIP_FIELD),
          e);
    }
    for (Installed each : due) {
      status.accept("running the script of " + each.name());
      scripts.run(each, notes);
    }
  }

  private void requireMachineFor(PostLinkScripts scripts, boolean deferred) throws IOException {
    if (!platform.equals(Platform.HERE)) {
      throw new IOException(
          "this machine is %s, so publish on one that is %s".formatted(Platform.HERE, platform));
    }
    if (!deferred) {
      throw new IOException(
          "micromamba lacks %s, so update it to 2.9 or later".formatted(SKIP_SCRIPTS));
    }
    scripts.requireMount();
  }
}
