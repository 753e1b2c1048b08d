package io.mycelium.cli.task;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.bundle.FieldVariables;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.ProgramVariables;
import io.mycelium.fleet.routes.TaskStatusFacts;
import io.mycelium.runtime.exec.LocalAttempt;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The shell script that runs the command of a task in the folder of its reproduction.
 *
 * <p>Every text of the task or the release stands in single quotes. Until then, a variable of the
 * script is its name between two NUL characters, which no such text can hold.
 */
final class ReproductionScript {
  private static final String MARK = "\0";
  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
  private static final String SETTING = "MYCELIUM_SETTING_";
  private static final String COMPONENT = "/mycelium/component";
  private static final Path HERE = Path.of("/HERE");
  private static final Path RUN = Path.of("/RUN");
  private static final int USUAL_PORT = 8080;

  /** The default of {@code memory} on a node. */
  private static final long USUAL_MEMORY_BYTES = 256L << 20;

  private static final String START =
      """
      #!/bin/sh
      # Runs the command of a task. Each run gets a new folder run-N for its outputs.
      set -eu
      here=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd -P)
      java=$(command -v java || echo java)
      conda=${CONDA_PREFIX:-/opt/env}
      n=1
      while [ -e "$here/run-$n" ]; do n=$((n + 1)); done
      run=$here/run-$n
      """;

  /** Copies the sources, and links the inputs. */
  private static final String SCRATCH =
      """
      cp -pRP "$here/component" "$run/work"
      cd "$inputs"
      find . -type f -exec sh -ec 'for file; do
        link=$0/${file#./}
        if [ -e "$link" ]; then printf "%s is an input and a source\\n" "$file" >&2; exit 1; fi
        mkdir -p "${link%/*}"
        ln -s "$PWD/${file#./}" "$link"
      done' "$run/work" {} +
      cd "$run/work"
      """;

  /** As on a node, a bare name is the component's file if there is one. */
  private static final String EXEC =
      "case $1 in */*) ;; *) if [ -f \"$1\" ]; then own=./$1; shift; set -- \"$own\" \"$@\"; fi ;; esac; exec \"$@\"";

  private final Reproduction work;
  private final Program program;
  private final Program.Operation operation;
  private final Map<String, String> variables = new TreeMap<>();
  private final Set<String> settings = new TreeSet<>();

  ReproductionScript(Reproduction work) {
    this.work = work;
    this.program = work.program();
    this.operation = work.operation();
  }

  /** Refuses a task whose command could not start, with an {@link IllegalArgumentException}. */
  String text() {
    int port =
        operation.health() == null
            ? 0
            : program.fixedPort() != 0 ? program.fixedPort() : USUAL_PORT;
    addVariables(port);
    List<String> command = command(port);
    StringBuilder script = new StringBuilder(START);
    settings.forEach(name -> script.append(": \"${%s?export this setting}\"\n".formatted(name)));
    script.append(
        """
        mkdir "$run" "$run/outputs" "$run/tmp"
        printf '(the outputs go to %s)\\n' "$run/outputs" >&2
        """);
    script.append(FileRules.PROTECT_INPUTS);
    script.append(operation.spec().scratch() ? SCRATCH : "cd \"$here/component\"\n");
    script.append("status=0\nprotected env -i \\\n");
    variables.forEach((name, value) -> script.append("  " + quoted(name + "=" + value) + " \\\n"));
    return script
        .append("  /bin/sh -c " + quoted(EXEC) + " sh \\\n  ")
        .append(command.stream().map(ReproductionScript::quoted).collect(Collectors.joining(" ")))
        .append(" <\"$here/stdin\" || status=$?\n")
        .append(FileRules.CHECK_INPUTS)
        .append(outputs())
        .append("exit \"$status\"\n")
        .toString();
  }

  private String outputs() {
    StringBuilder lines = new StringBuilder(FileRules.FUNCTIONS);
    List<String> patterns = operation.spec().outputs();
    for (String pattern : operation.spec().scratch() ? patterns : List.<String>of()) {
      lines.append("collect %s\n".formatted(quoted(OutputExpression.of(pattern))));
    }
    for (String pattern : patterns) {
      lines.append(
          "require %s %s\n".formatted(quoted(OutputExpression.of(pattern)), quoted(pattern)));
    }
    return lines.append(FileRules.CHECK_OUTPUTS).toString();
  }

  private void addVariables(int port) {
    TaskStatusFacts.Summary summary = work.task().facts(TaskStatusFacts.Summary.class);
    LocalAttempt attempt =
        new LocalAttempt(work.task().id(), Math.max(1, summary.attempt()), HERE, RUN);
    long memoryBytes =
        work.declaredMemoryBytes() == 0 ? USUAL_MEMORY_BYTES : work.declaredMemoryBytes();
    Double cpus = work.task().facts(TaskStatusFacts.Options.class).cpus();
    variables.putAll(attempt.defaults("", memoryBytes));
    variables.replaceAll((_, value) -> withFolders(value));
    attempt
        .variables(
            new NodeId(summary.node().isEmpty() ? "0".repeat(NodeId.LENGTH) : summary.node()),
            cpus == null ? 0 : (int) Math.round(cpus * 1_000),
            memoryBytes)
        .forEach(
            (name, value) ->
                variables.put(name, value.startsWith("/") ? withFolders(value) : value));
    variables.put("MYCELIUM_INPUTS", variable("inputs"));
    variables.put("MYCELIUM_JAVA", variable("java"));
    if (work.has(false)) {
      variables.remove("MYCELIUM_JAVA");
    }
    variables.putAll(FieldVariables.ofInput(work.input()).values());
    program.env().forEach((name, value) -> variables.put(name, withoutSandbox(value)));
    // The user's PATH replaces the node's, and follows one that the program or its image sets.
    String path = program.env().containsKey("PATH") ? variables.get("PATH") + ":" : "";
    variables.put("PATH", path + variable("PATH"));
    if (port != 0) {
      variables.put("PORT", Integer.toString(port));
    }
  }

  private List<String> command(int port) {
    List<String> written = operation.command();
    List<String> words = new ProgramVariables(program, this::value, port).command(operation, false);
    for (int i = 0; i < words.size(); i++) {
      if (words.get(i).equals(written.get(i)) && !ProgramVariables.isScript(written, i)) {
        words.set(i, withoutSandbox(words.get(i)));
      }
    }
    return words;
  }

  /** A setting may be a secret, so its value comes from the user's own variable. */
  private @Nullable String value(String name) {
    if (name.startsWith(SETTING)) {
      settings.add(name);
      variables.put(name, variable(name));
    }
    return variables.get(name);
  }

  private static String withFolders(String value) {
    return value
        .replace(HERE.toString(), variable("here"))
        .replace(RUN.toString(), variable("run"));
  }

  private String withoutSandbox(String text) {
    String own = text.replace(COMPONENT, variable("PWD"));
    return work.has(true) ? own.replace(Image.CONDA_PREFIX, variable("conda")) : own;
  }

  private static String variable(String name) {
    return MARK + name + MARK;
  }

  /** One word of the shell, in which only the marked variables are expanded. */
  private static String quoted(String text) {
    String[] parts = text.split(MARK, -1);
    List<String> pieces = new ArrayList<>();
    for (int i = 0; i < parts.length; i++) {
      if (i % 2 == 1) {
        if (!NAME.matcher(parts[i]).matches()) {
          throw new IllegalStateException("a text has a NUL character");
        }
        pieces.add("\"$" + parts[i] + "\"");
      } else if (!parts[i].isEmpty() || parts.length == 1) {
        pieces.add("'" + parts[i].replace("'", "'\\''") + "'");
      }
    }
    return String.join("", pieces);
  }
}
