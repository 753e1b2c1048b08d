package io.mycelium.cli.bundle;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.audit.replay.Sboms;
import io.mycelium.cli.base.RegistryOptions;
import io.mycelium.cli.image.CondaEnvironment;
import io.mycelium.cli.image.ImageSource;
import io.mycelium.cli.image.ProgramSbom;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.TextFile;
import io.mycelium.distribution.bundle.BundleLimits;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.MemorySize;
import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.distribution.bundle.PackWriter;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.ProgramTree;
import io.mycelium.distribution.bundle.Retention;
import io.mycelium.distribution.extension.HealthCheck;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A folder with a {@value #FILE}, read as a bundle. {@code docs/authors/programs.md} lists the
 * fields. Closing it deletes the packs that its bundle may refer to.
 *
 * @param bundle has the version {@link #FIRST_VERSION} if the file names none
 * @param hasVersion whether the file names its version
 * @param fileCount the number of files that the bundle holds
 * @param notes warnings to show the author before signing, safe for a terminal
 * @param packs the temporary folder of the packs and of a completed SBOM
 * @param images its image and conda environment, on whose releases the bundle must yet be made to
 *     depend
 */
public record ProgramFolder(
    PreparedBundle bundle,
    boolean hasVersion,
    int fileCount,
    List<String> notes,
    Path packs,
    List<ImageSource> images)
    implements AutoCloseable {
  /** The name of the file that describes a program. */
  public static final String FILE = "component.yaml";

  /** The names that the description may have; the first that exists counts. */
  static final List<String> FILES = List.of(FILE, "component.yml");

  /** The first version of a component whose file names none. */
  public static final Version FIRST_VERSION = Version.parse("0.1.0");

  private static final String COMMANDS_FIELD = "unsigned-commands";

  private static final List<String> FIELDS =
      List.of(
          "component",
          "version",
          "platform",
          "memory",
          "network",
          "retention",
          "env",
          "image",
          "conda",
          CondaEnvironment.SKIP_FIELD,
          CondaEnvironment.ACTIVATE_FIELD,
          "user",
          SandboxFields.SKIP_ENV_FIELD,
          SandboxFields.SCRATCH_VOLUMES_FIELD,
          "folders",
          "devices",
          COMMANDS_FIELD,
          ShellErrors.FIELD,
          VariableUse.FIELD,
          "operations");
  private static final List<String> OPERATION_FIELDS =
      List.of(
          "command",
          "description",
          "health",
          "sources",
          "memory",
          "workdir",
          "outputs",
          ShellErrors.FIELD);
  private static final List<String> HEALTH_FIELDS =
      List.of("http", "tcp", "command", "interval", "timeout", "start-timeout");

  /** Whether the folder holds a program. */
  public static boolean isAt(Path folder) {
    return Files.exists(description(folder));
  }

  /** The file that describes the program of a folder, or would. */
  public static Path description(Path folder) {
    return FILES.stream()
        .map(folder::resolve)
        .filter(Files::exists)
        .findFirst()
        .orElse(folder.resolve(FILE));
  }

  /** How images are opened; {@code status} receives the current step. */
  public record ImageAccess(RegistryOptions registry, Consumer<String> status) {}

  /** Reads a program that has no image. */
  public static ProgramFolder read(Path folder, @Nullable String platform) throws IOException {
    return read(folder, platform, null);
  }

  /**
   * Reads the description and lists the files.
   *
   * @param platform replaces the platform of the file; null to keep it
   */
  public static ProgramFolder read(
      Path folder, @Nullable String platform, @Nullable ImageAccess access) throws IOException {
    Path file = description(folder);
    if (!Files.isRegularFile(file) || Files.size(file) > BundleLimits.MAX_MANIFEST_BYTES) {
      throw new RefusedException(
          "%s must be a file of at most %d bytes".formatted(file, BundleLimits.MAX_MANIFEST_BYTES));
    }
    YamlField root = YamlField.parse(file, TextFile.read(file));
    Path packs = Files.createTempDirectory("mycelium-packs");
    packs.toFile().deleteOnExit();
    try {
      return read(root, folder, platform, access, packs);
    } catch (IOException | RuntimeException e) {
      FileTree.delete(packs);
      throw e;
    }
  }

  private static ProgramFolder read(
      YamlField root,
      Path folder,
      @Nullable String platform,
      @Nullable ImageAccess access,
      Path packs)
      throws IOException {
    Map<String, YamlField> fields = root.fields(FIELDS);
    ComponentId component = root.required("component").as(ComponentId::new);
    String written = read(fields, "platform", Platform::require, Declaration.ANY_PLATFORM);
    SandboxFields sandbox =
        new SandboxFields(fields, folder, platform == null ? written : platform, access);
    ProgramFiles content = ProgramFiles.read(folder, sandbox.leftOut());
    List<String> notes = new ArrayList<>(content.warning().stream().toList());
    ProgramTree tree = withCompletedSbom(content.tree(), packs, notes::add);
    Map<String, Program.Operation> operations = new TreeMap<>();
    Map<String, String> descriptions = new TreeMap<>();
    Map<String, String> env = fields.containsKey("env") ? env(root.required("env")) : Map.of();
    boolean ignoresErrors = ShellErrors.areIgnored(root, false);
    YamlField listed = root.required("operations");
    for (Map.Entry<String, YamlField> each : listed.fields().entrySet()) {
      YamlField field = each.getValue();
      String description = read(field.fields(OPERATION_FIELDS), "description", String::strip, "");
      descriptions.put(
          field.checked(() -> Declaration.checkOperation(each.getKey(), description)), description);
      Optional<List<String>> inImage = sandbox.commandInImage(each.getKey(), field);
      List<String> command =
          inImage.isPresent() ? inImage.get() : command(field.required("command"), folder, content);
      OperationFields own = new OperationFields(field, tree);
      OperationSpec spec = own.spec();
      if (inImage.isEmpty() && spec.sources() != null) {
        own.checkCommand(command, spec.sources());
      }
      List<String> signed =
          ShellErrors.areIgnored(field, ignoresErrors)
              ? command
              : new ShellErrors(field, new FolderScripts(content, inImage.isEmpty()))
                  .strict(command);
      operations.put(
          each.getKey(),
          new Program.Operation(signed, health(field, command, env, folder, content), spec));
    }
    if (operations.isEmpty()) {
      throw listed.refusal("add an operation, like 'main: {command: [sh, main.sh]}'");
    }
    Program program = program(root, operations, env, sandbox);

    Declaration declaration =
        Declaration.ofProgram(
            component,
            read(fields, "version", Version::parse, FIRST_VERSION),
            sandbox.platform(),
            read(fields, "memory", MemorySize::parse, 0L),
            descriptions,
            program);
    Declaration kept =
        read(
            fields,
            "retention",
            text -> declaration.withRetention(Retention.parse(text)),
            declaration);
    VariableUse variables = new VariableUse(program, root);
    notes.addAll(sandbox.notes());
    return new ProgramFolder(
        bundled(kept, variables, tree, packs),
        fields.containsKey("version"),
        tree.files().size(),
        notes.stream().map(TerminalText::line).toList(),
        packs,
        sandbox.sources());
  }

  private static Program program(
      YamlField root,
      Map<String, Program.Operation> operations,
      Map<String, String> env,
      SandboxFields sandbox) {
    boolean listens = operations.values().stream().anyMatch(each -> each.health() != null);
    if (listens && !read(root.fields(), "network", ProgramFolder::flag, true)) {
      throw root.required("network")
          .refusal(
              "an operation with a health check or $PORT needs the network; remove this line, and the other operations stay without it");
    }
    if (operations.containsKey(Program.EXEC)
        != read(root.fields(), COMMANDS_FIELD, ProgramFolder::flag, false)) {
      throw root.required("operations")
          .refusal(
              "the operation %s and '%s: true' go together; 'mycelium init DIR --shell' writes both"
                  .formatted(Program.EXEC, COMMANDS_FIELD));
    }
    if (operations.containsKey(Program.EXEC)
        && !Program.isShellName(root.required("component").text())) {
      throw root.required("component").refusal("name a shell 'shell' or 'shell-NAME'");
    }
    return new Program(
        operations,
        sandbox.env(env),
        read(root.fields(), "network", ProgramFolder::flag, false),
        Set.of(),
        Map.of(),
        false,
        sandbox.spec());
  }

  private static PreparedBundle bundled(
      Declaration declared, VariableUse variables, ProgramTree tree, Path packs)
      throws IOException {
    Optional<PreparedBundle> plain =
        variables.needsPacks() ? Optional.empty() : PreparedBundle.ofPlainFiles(declared, tree);
    return plain.isPresent()
        ? plain.get()
        : PackWriter.pack(declared, tree, BundleAttestations.FILES, packs);
  }

  private static ProgramTree withCompletedSbom(ProgramTree tree, Path work, Consumer<String> notes)
      throws IOException {
    Optional<byte[]> sbom = ProgramSbom.completed(tree.files(), notes);
    if (sbom.isEmpty()) {
      return tree;
    }
    Map<String, Path> files = new TreeMap<>(tree.files());
    files.put(Sboms.FILE, Files.write(work.resolve(Sboms.FILE), sbom.get()));
    return new ProgramTree(files, tree.executables(), tree.links());
  }

  @Override
  public void close() throws IOException {
    FileTree.delete(packs);
  }

  private static @Nullable HealthCheck health(
      YamlField field,
      List<String> command,
      Map<String, String> env,
      Path folder,
      ProgramFiles content)
      throws IOException {
    if (field.fields().containsKey("health")) {
      return health(field.required("health"), folder, content);
    }
    // A word with spaces is a script, in which PORT may be a variable of its own.
    boolean listens =
        !env.containsKey("PORT")
            && command.stream()
                .filter(word -> word.matches("\\S+"))
                .anyMatch(Program.PORT.asPredicate());
    return listens ? HealthCheck.of(HealthCheck.Kind.TCP, List.of()) : null;
  }

  private static HealthCheck health(YamlField health, Path folder, ProgramFiles content)
      throws IOException {
    Map<String, YamlField> fields = health.fields(HEALTH_FIELDS);
    List<HealthCheck> given = new ArrayList<>();
    if (fields.containsKey("http")) {
      given.add(
          health.required("http").as(path -> HealthCheck.of(HealthCheck.Kind.HTTP, List.of(path))));
    }
    if (read(fields, "tcp", ProgramFolder::flag, false)) {
      given.add(HealthCheck.of(HealthCheck.Kind.TCP, List.of()));
    }
    if (fields.containsKey("command")) {
      given.add(
          HealthCheck.of(
              HealthCheck.Kind.COMMAND, command(health.required("command"), folder, content)));
    }
    if (given.size() != 1) {
      throw health.refusal("give one of 'http: /PATH', 'tcp: true' and 'command: [sh, check.sh]'");
    }
    return health.checked(
        () ->
            given
                .getFirst()
                .withTimes((name, usual) -> read(fields, name, Durations::parse, usual)));
  }

  private static List<String> command(YamlField command, Path folder, ProgramFiles content)
      throws IOException {
    Program.Operation operation =
        command.checked(
            () -> new Program.Operation(command.list("[sh, count.sh]; no shell splits a command")));
    Optional<String> problem = content.whyNotRunnable(folder, operation.command().getFirst());
    if (problem.isPresent()) {
      throw command.refusal(problem.get());
    }
    return operation.command();
  }

  private static Map<String, String> env(YamlField env) {
    Map<String, String> variables = new TreeMap<>();
    env.fields()
        .forEach(
            (name, field) ->
                variables.put(name, field.as(value -> Program.checkVariable(name, value))));
    return variables;
  }

  static boolean flag(String text) {
    if (!text.equals("true") && !text.equals("false")) {
      throw new IllegalArgumentException("'%.80s' is neither true nor false".formatted(text));
    }
    return text.equals("true");
  }

  private static <T> T read(
      Map<String, YamlField> fields, String name, Function<String, T> parser, T absent) {
    YamlField field = fields.get(name);
    return field == null ? absent : field.as(parser);
  }

  /** Refuses a folder whose bundle would hold one of these keys or fleet directories. */
  public static void refuseSecrets(Path folder, Path... secrets) throws IOException {
    Path top = folder.toRealPath();
    for (Path secret : secrets) {
      Path real = Files.exists(secret) ? secret.toRealPath() : secret.toAbsolutePath().normalize();
      if (real.startsWith(top) && IgnoreRules.ofProgram(top).highestIgnored(real).isEmpty()) {
        throw new RefusedException(
            "%s is inside %s, so every node would get it: move one of the two, or list it in %s"
                .formatted(secret, folder, IgnoreRules.FILE));
      }
    }
  }

  /**
   * Whether a component's folder holds a program rather than a Maven module.
   *
   * @throws RefusedException if it holds neither
   */
  public static boolean isProgram(Path folder) {
    if (!isAt(folder) && !Files.isRegularFile(folder.resolve("pom.xml"))) {
      throw new RefusedException(
          "%s has no pom.xml and no %s: name the folder of a component, or write one with 'mycelium init DIR'"
              .formatted(folder, FILE));
    }
    return isAt(folder);
  }
}
