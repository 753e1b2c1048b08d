package io.mycelium.cli.publish;

import io.mycelium.api.ComponentId;
import io.mycelium.cli.base.OutputCommand;
import io.mycelium.cli.bundle.IgnoreRules;
import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.image.ContainerImage;
import io.mycelium.cli.output.Refusals;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the folder of a new program. */
@Command(
    name = "init",
    description =
        "Writes a folder with a small example program, ready for 'publish'. It overwrites nothing.")
public final class InitCommand extends OutputCommand {
  private static final String DESCRIPTION =
      """
      # version: 1.0.0   # without it, each change is published as the next patch version
      # platform: any    # or linux-x86_64, linux-aarch64, ...
      # network: true
      # env: {LC_ALL: C}
      memory: 64 MiB     # for each attempt
      operations:
        main:
          description: Greets, and counts the lines of the input files
          command: [sh, main.sh]   # stops at the first failure; name bash to use pipes
      """;

  private static final String SCRIPT =
      """
      # Standard output is the result, standard error is the log, and exit status 0 is success.
      # Files that you write to $MYCELIUM_OUTPUTS are kept with the task.
      set -u
      echo "attempt $MYCELIUM_ATTEMPT of task $MYCELIUM_TASK" >&2
      printf 'Hello, %s!\\n' "${MYCELIUM_INPUT_NAME:-world}"
      for file in "$MYCELIUM_INPUTS"/*; do
        if [ -f "$file" ]; then
          printf '%s has %d lines\\n' "${file##*/}" "$(wc -l <"$file")"
        fi
      done
      """;

  private static final String IGNORED =
      """
      # What 'mycelium publish' leaves out, in the syntax of .gitignore. A line with ! allows a file.
      .env
      .env.*
      .env-*
      .env_*
      .venv/
      venv/
      .idea/
      .vscode/
      """;

  @Parameters(paramLabel = "DIR", description = "The folder; it is created if necessary.")
  private Path folder = Path.of("");

  @Option(
      names = "--component",
      paramLabel = "NAME",
      description = "The name of the component (default: that of the folder).")
  private @Nullable String name;

  @Option(
      names = "--image",
      paramLabel = "REF",
      description =
          "Writes a program that runs a container image: a registry reference, oci:FOLDER:TAG or docker-archive:FILE.")
  private @Nullable String image;

  @Option(
      names = "--shell",
      description = "Writes a component that runs the unsigned commands of 'mycelium exec'.")
  private boolean shell;

  @Override
  public Integer call() {
    ComponentId component = component();
    if (shell && !Program.isShellName(component.value())) {
      throw new RefusedException(
          "a shell can't be named '%1$s'; add --component shell, or --component shell-%1$s"
              .formatted(component));
    }
    Path description = ProgramFolder.description(folder);
    if (Files.exists(description, LinkOption.NOFOLLOW_LINKS)) {
      throw new RefusedException(
          "%s exists, and nothing was written: edit it, or name another folder"
              .formatted(description));
    }
    String fields = fields();
    List<String> others = new ArrayList<>();
    try {
      Files.createDirectories(folder.toAbsolutePath());
      if (shell) {
        writeIfAbsent(folder.resolve(ShellTemplate.SCRIPT), ShellTemplate.script(), others);
      } else if (image == null) {
        writeIfAbsent(folder.resolve("main.sh"), SCRIPT, others);
      }
      writeIfAbsent(folder.resolve(IgnoreRules.FILE), IGNORED, others);
      Files.writeString(
          description,
          "component: %s\n%s".formatted(component, fields),
          StandardOpenOption.CREATE_NEW);
    } catch (IOException e) {
      throw Refusals.cannotBe("written", folder, e);
    }
    String sentence =
        "Wrote %s%s. Next:%n  mycelium publish %s%n  mycelium %s"
            .formatted(
                description,
                others.isEmpty()
                    ? ""
                    : (others.size() > 1 ? ", " : " and ") + String.join(" and ", others),
                FleetOptions.word(folder.toString()),
                (shell ? "exec --shell %s -- uname -a" : "run %s main").formatted(component));
    Resource written = new Resource(component.value(), Map.of("folder", folder.toString()));
    return done(written, sentence);
  }

  private String fields() {
    try {
      if (shell) {
        return ShellTemplate.fields(image == null ? "" : "image: '%s'\n".formatted(quoted(image)));
      }
      return image == null
          ? DESCRIPTION
          : """
          image: '%s'
          # user: nobody     # for a server that would otherwise change its user
          # network: true
          memory: 256 MiB    # for each attempt
          operations:
            main:
              description: Runs the entry point of the image
              # command: [python3, main.py]   # instead runs a file of this folder
          """
              .formatted(quoted(image));
    } catch (IllegalArgumentException e) {
      throw new RefusedException("--image: " + e.getMessage(), e);
    }
  }

  private String quoted(String reference) {
    return ContainerImage.seenFrom(folder, reference).replace("'", "''");
  }

  private static void writeIfAbsent(Path file, String text, List<String> written)
      throws IOException {
    if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      Files.writeString(file, text, StandardOpenOption.CREATE_NEW);
      written.add(file.toString());
    }
  }

  private ComponentId component() {
    try {
      return new ComponentId(
          name != null
              ? name
              : Objects.toString(folder.toAbsolutePath().normalize().getFileName(), ""));
    } catch (IllegalArgumentException e) {
      throw new RefusedException(e.getMessage() + "; name the component with --component NAME", e);
    }
  }
}
