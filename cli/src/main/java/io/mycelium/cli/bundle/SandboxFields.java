package io.mycelium.cli.bundle;

import io.mycelium.cli.image.CondaEnvironment;
import io.mycelium.cli.image.ContainerImage;
import io.mycelium.cli.image.ImageSource;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.SandboxSpec;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The fields of a program's file that need the sandbox, with the images that they name opened. */
final class SandboxFields {
  /** The field with the variables of the image that no program can get. */
  static final String SKIP_ENV_FIELD = "skip-env";

  /** The field with the volumes of the image that need not outlast an attempt. */
  static final String SCRATCH_VOLUMES_FIELD = "scratch-volumes";

  /** Where an operation with a command runs, unless it names another folder. */
  private static final String COMPONENT_FOLDER = "/mycelium/component";

  private static final String USUAL_PATH =
      "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
  private final Map<String, YamlField> fields;
  private final String platform;
  private final @Nullable ContainerImage image;
  private final List<ImageSource> sources = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final Map<String, String> workdirs = new TreeMap<>();

  private interface Opener<T> {
    T open(String text, ProgramFolder.ImageAccess access) throws IOException;
  }

  /** Without access, an image is refused. With one, {@code any} means Linux on this processor. */
  SandboxFields(
      Map<String, YamlField> fields,
      Path folder,
      String asked,
      ProgramFolder.@Nullable ImageAccess access) {
    this.fields = fields;
    String chosen =
        asked.equals(Declaration.ANY_PLATFORM)
            ? Platform.of("linux", System.getProperty("os.arch"))
            : asked;
    this.image =
        open(
            "image",
            access,
            (text, given) -> new ContainerImage(text, folder, chosen, given.registry()));
    YamlField skipped = needingConda(CondaEnvironment.SKIP_FIELD);
    YamlField activate = needingConda(CondaEnvironment.ACTIVATE_FIELD);
    CondaEnvironment.Options options =
        new CondaEnvironment.Options(
            skipped == null ? List.of() : skipped.list("[gdk-pixbuf]"),
            activate == null || activate.as(ProgramFolder::flag));
    CondaEnvironment conda =
        open(
            "conda",
            access,
            (text, given) ->
                new CondaEnvironment(
                    folder.resolve(text), chosen, options, given.status(), notes::add));
    this.platform = sources.isEmpty() ? asked : chosen;
    requireVariablesOfImage();
    if (conda != null && options.activates()) {
      conda.description().ifPresent(text -> requireInEnv(conda.file(), text));
    }
  }

  /** A variable of the image that no program can get is left out only at the author's word. */
  private void requireVariablesOfImage() {
    YamlField skip = needingImage(fields.get(SKIP_ENV_FIELD));
    YamlField field = fields.get("image");
    if (image == null || field == null) {
      return;
    }
    Map<String, String> unusable = image.unusableVariables();
    List<String> skipped = skip == null ? List.of() : skip.list("[a.b]");
    for (Map.Entry<String, String> each : unusable.entrySet()) {
      if (!skipped.contains(each.getKey())) {
        throw field.refusal(
            "the program can't get all of the image's ENV: %s. To leave such variables out, write '%s: %.500s'; a command like [env, a.b=1, PROGRAM] can still set them"
                .formatted(each.getValue(), SKIP_ENV_FIELD, unusable.keySet()));
      }
    }
    for (String name : skipped) {
      if (skip != null && image.env().containsKey(name)) {
        throw skip.refusal(
            "the program gets '%s' from the image: remove it here, and give it another value in 'env'"
                .formatted(name));
      }
    }
  }

  /** The file stays private, since it may hold secrets, so its values are not published unasked. */
  private void requireInEnv(Path environment, String text) {
    YamlField env = fields.get("env");
    Set<String> own = env == null ? Set.of() : env.fields().keySet();
    for (YamlField document : YamlField.documents(environment, text)) {
      YamlField variables = document.fields().get("variables");
      if (variables == null || variables.isNull()) {
        continue;
      }
      for (Map.Entry<String, YamlField> each : variables.fields().entrySet()) {
        if (!own.contains(each.getKey())) {
          throw each.getValue()
              .refusal(
                  "the program would run without it: set it in 'env' of component.yaml, which the release log shows, or remove it here. %s skips the whole activation"
                      .formatted(CondaEnvironment.NO_ACTIVATION));
        }
      }
    }
  }

  private @Nullable YamlField needingConda(String name) {
    YamlField field = fields.get(name);
    if (field != null && !fields.containsKey("conda")) {
      throw field.refusal(
          "it applies only to a conda environment: add 'conda', or remove this line");
    }
    return field;
  }

  private <T extends ImageSource> @Nullable T open(
      String name, ProgramFolder.@Nullable ImageAccess access, Opener<T> opener) {
    YamlField field = fields.get(name);
    if (field == null) {
      return null;
    }
    if (access == null) {
      throw field.refusal(
          "it becomes a release of its own, which a bundle file can't hold: use 'mycelium publish'");
    }
    try {
      T source = opener.open(field.text(), access);
      sources.add(source);
      return source;
    } catch (IOException e) {
      throw field.refusal(RefusedException.reason(e));
    } catch (SourceException | IllegalArgumentException e) {
      throw field.refusal(String.valueOf(e.getMessage()));
    }
  }

  String platform() {
    return platform;
  }

  List<ImageSource> sources() {
    return List.copyOf(sources);
  }

  List<String> notes() {
    return notes;
  }

  /** The real paths of the local images. */
  Set<Path> leftOut() throws IOException {
    Set<Path> paths = new HashSet<>();
    List<Path> local = new ArrayList<>();
    for (ImageSource source : sources) {
      local.addAll(source.local());
    }
    for (Path each : local) {
      paths.add(each.toRealPath());
      paths.add(
          each.toAbsolutePath()
              .resolveSibling("")
              .toRealPath()
              .resolve(String.valueOf(each.getFileName())));
    }
    return paths;
  }

  /** The command of an operation that starts a program of the image; notes where it runs. */
  Optional<List<String>> commandInImage(String name, YamlField operation) {
    YamlField command = operation.fields().get("command");
    boolean scratch = OperationFields.isScratch(operation);
    YamlField workdir = scratch ? null : operation.fields().get("workdir");
    if (workdir != null && image == null) {
      throw workdir.refusal(
          "a path applies only in an image: add 'image', write 'workdir: scratch', or remove this line");
    }
    if (image == null) {
      return Optional.empty();
    }
    if (command != null && (workdir == null || workdir.text().equals(COMPONENT_FOLDER))) {
      if (!operation.fields().containsKey("workdir")) {
        refuseIfKept(image.workdir(), command);
      }
      return Optional.empty();
    }
    if (command == null && image.command().isEmpty()) {
      throw operation.refusal(
          "the image has no entry point, so add a command, like 'command: [sh, main.sh]'");
    }
    if (!scratch) {
      workdirs.put(name, workdir == null ? image.workdir() : workdir.as(SandboxSpec::checkWorkdir));
    }
    List<String> words = command == null ? image.command() : command.list("[sh, count.sh]");
    return Optional.of(operation.checked(() -> new Program.Operation(words)).command());
  }

  /** A server that saves into its working folder would lose its data in the component's files. */
  private void refuseIfKept(String workdir, YamlField command) {
    for (String volume : keptVolumes()) {
      if ((workdir + "/").startsWith(volume + "/")) {
        throw command.refusal(
            "the image keeps data in its WORKDIR, but a command runs in the component's read-only files: add 'workdir: %.200s' to run it in the image's folder, or 'workdir: %s' to run it in the component's"
                .formatted(workdir, COMPONENT_FOLDER));
      }
    }
  }

  /** The variables for the manifest. Of those of the image, it has only the {@code PATH}. */
  Map<String, String> env(Map<String, String> own) {
    Map<String, String> all = new TreeMap<>();
    if (image != null) {
      all.put("PATH", image.env().getOrDefault("PATH", USUAL_PATH));
    }
    all.putAll(own);
    if (fields.containsKey("conda")) {
      all.put("PATH", Image.CONDA_PREFIX + "/bin:" + all.getOrDefault("PATH", USUAL_PATH));
      all.put("CONDA_PREFIX", Image.CONDA_PREFIX);
    }
    return all;
  }

  /** To be called after all operations were read. */
  SandboxSpec spec() {
    YamlField user = needingImage(fields.get("user"));
    String usual = image == null ? "" : image.user();
    return new SandboxSpec(
        user == null ? usual : user.as(SandboxSpec::checkUser),
        workdirs,
        names("folders"),
        names("devices"),
        null,
        keptVolumes());
  }

  /** {@code /tmp} is always scratch space. */
  private List<String> keptVolumes() {
    YamlField scratch = needingImage(fields.get(SCRATCH_VOLUMES_FIELD));
    YamlField field = fields.get("image");
    if (image == null || field == null) {
      return List.of();
    }
    List<String> kept = new ArrayList<>(image.volumes());
    if (scratch != null) {
      for (String path : scratch.list("[/cache]")) {
        if (!image.volumes().contains(path)) {
          throw scratch.refusal(
              "'%.200s' is none of the image's volumes %.500s: correct or remove it"
                  .formatted(path, image.volumes()));
        }
        kept.remove(path);
      }
    }
    kept.remove("/tmp");
    try {
      return SandboxSpec.checkVolumes(kept);
    } catch (VerificationException e) {
      throw field.refusal(
          "%s: correct the image's VOLUME, or list it in '%s'"
              .formatted(e.getMessage(), SCRATCH_VOLUMES_FIELD));
    }
  }

  private @Nullable YamlField needingImage(@Nullable YamlField field) {
    if (field != null && image == null) {
      throw field.refusal("it applies only in an image: add 'image', or remove this line");
    }
    return field;
  }

  private List<String> names(String name) {
    YamlField field = fields.get(name);
    return field == null
        ? List.of()
        : field.checked(
            () ->
                SandboxSpec.checkNames(field.list("[name]").stream().distinct().sorted().toList()));
  }
}
