package io.mycelium.cli.bundle;

import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.ProgramVariables;
import io.mycelium.distribution.extension.HealthCheck;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Dry-runs the node's substitution of variables on a program, to find those that it uses. Refuses a
 * variable that would stay text, since the program would take its name for the value.
 */
final class VariableUse {
  /** The field that lists the variables which are meant to stay text. */
  static final String FIELD = "unreplaced";

  private static final Pattern REFERENCE = Pattern.compile("\\$\\{?([A-Za-z_][A-Za-z0-9_]*)");
  private static final Set<String> USUAL = Set.of("HOME", "PATH", "TMPDIR");
  private static final Set<String> SHARE = Set.of("MYCELIUM_CPUS", "MYCELIUM_MEMORY_BYTES");
  private static final String OURS = "MYCELIUM_";
  private static final String INPUT = "MYCELIUM_INPUT_";
  private static final String PORT = "PORT";
  private static final String IN_ENV =
      "nothing is replaced in env; set the variable in a script, or pass the value in the command";

  /** Stands for every value; no word of a program has this character. */
  private static final String VALUE = "\0";

  private final Program plain;
  private final Program packed;
  private final List<String> unreplaced;
  private boolean needsPacks;

  /** Takes a program that is not packed, and the file that describes it. */
  VariableUse(Program plain, YamlField root) {
    this.plain = plain;
    this.unreplaced =
        root.fields().containsKey(FIELD) ? root.required(FIELD).list("[HOME]") : List.of();
    this.packed =
        new Program(plain.operations(), plain.env(), plain.network(), Set.of(), Map.of(), true);
    YamlField listed = root.required("operations");
    plain.operations().forEach((name, operation) -> tryOperation(listed.required(name), operation));
    if (root.fields().containsKey("env")) {
      root.required("env")
          .fields()
          .values()
          .forEach(field -> refuseLeft(field, field.text(), false, _ -> IN_ENV));
    }
  }

  /** Whether the program uses a variable that is substituted only in packed programs. */
  boolean needsPacks() {
    return needsPacks;
  }

  private void tryOperation(YamlField field, Program.Operation operation) {
    HealthCheck health = operation.health();
    int port = health == null ? 0 : 1;
    ProgramVariables before = new ProgramVariables(plain, _ -> VALUE, port);
    ProgramVariables after = new ProgramVariables(packed, _ -> VALUE, port);
    tryCommand(
        field,
        operation.command(),
        before.command(operation, false),
        after.command(operation, false));
    if (health != null && health.kind() == HealthCheck.Kind.COMMAND) {
      tryCommand(
          field.required("health"),
          health.target(),
          before.command(operation, true),
          after.command(operation, true));
    }
  }

  private void tryCommand(
      YamlField place, List<String> written, List<String> before, List<String> after) {
    needsPacks |= !before.equals(after);
    for (int i = 0; i < written.size(); i++) {
      Matcher whole = ProgramVariables.WHOLE_WORD.matcher(written.get(i));
      if (whole.matches() && !whole.group(1).startsWith(INPUT) && !isKnown(whole.group(1))) {
        throw place.refusal(
            "$%s is none of Mycelium's variables, so the command can't start: correct the name"
                .formatted(whole.group(1)));
      }
      if (!ProgramVariables.isShellScript(written, i)) {
        boolean isScript = ProgramVariables.isScript(written, i);
        refuseLeft(place, after.get(i), isScript, name -> why(name, isScript));
      }
    }
  }

  private void refuseLeft(
      YamlField place, String text, boolean isScript, UnaryOperator<String> why) {
    Matcher left = REFERENCE.matcher(text);
    while (left.find()) {
      String name = left.group(1);
      boolean isVariable =
          name.startsWith(OURS)
              || name.equals(PORT)
              || (!isScript && (USUAL.contains(name) || plain.env().containsKey(name)));
      if (isVariable && !unreplaced.contains(name)) {
        throw place.refusal(
            "$%s would stay text: %s. If the program expands it itself, add the top-level field '%s: [%s]'"
                .formatted(name, why.apply(name), FIELD, name));
      }
    }
  }

  private static String why(String name, boolean isScript) {
    if (name.startsWith(INPUT)) {
      return "an input is replaced only as a whole word of a command, without braces; pass it so, or read it from the environment";
    }
    if (SHARE.contains(name)) {
      return "it is replaced only as a whole word of a command, without braces; pass it so, or read it from the environment";
    }
    if (!isKnown(name)) {
      return name.startsWith(OURS)
          ? "it is none of Mycelium's variables; correct the name"
          : "only $PORT and the $MYCELIUM_ variables are replaced; write its value, or use it in a script";
    }
    if (isScript) {
      return "a word with spaces may be code; make it a word of its own, or read it from the environment";
    }
    return name.equals(PORT)
        ? "only an operation with a health check has a port, and only $PORT and ${PORT} are replaced"
        : "only $NAME and ${NAME} are replaced";
  }

  private static boolean isKnown(String name) {
    return SHARE.contains(name) || ProgramVariables.INSIDE.matcher("$" + name).matches();
  }
}
