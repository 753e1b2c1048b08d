package io.mycelium.cli.bundle;

import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.ProgramVariables;
import io.mycelium.distribution.extension.HealthCheck;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Dry-runs the node's substitution of variables on a program, to find those that it uses. */
final class VariableUse {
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
  private final Set<String> notes = new LinkedHashSet<>();
  private boolean needsPacks;

  /** Takes a program that is not packed. */
  VariableUse(Program plain) {
    this.plain = plain;
    this.packed =
        new Program(plain.operations(), plain.env(), plain.network(), Set.of(), Map.of(), true);
    plain.operations().forEach(this::tryOperation);
    plain.env().forEach((name, value) -> noteLeft("env." + name, value, false, _ -> IN_ENV));
  }

  /** Whether the program uses a variable that is substituted only in packed programs. */
  boolean needsPacks() {
    return needsPacks;
  }

  /** A line for each variable that stays text or is never set. */
  List<String> notes() {
    return List.copyOf(notes);
  }

  private void tryOperation(String name, Program.Operation operation) {
    HealthCheck health = operation.health();
    int port = health == null ? 0 : 1;
    ProgramVariables before = new ProgramVariables(plain, _ -> VALUE, port);
    ProgramVariables after = new ProgramVariables(packed, _ -> VALUE, port);
    tryCommand(
        "the command of '%s'".formatted(name),
        operation.command(),
        before.command(operation, false),
        after.command(operation, false));
    if (health != null && health.kind() == HealthCheck.Kind.COMMAND) {
      tryCommand(
          "the health command of '%s'".formatted(name),
          health.target(),
          before.command(operation, true),
          after.command(operation, true));
    }
  }

  private void tryCommand(
      String place, List<String> written, List<String> before, List<String> after) {
    needsPacks |= !before.equals(after);
    for (int i = 0; i < written.size(); i++) {
      Matcher whole = ProgramVariables.WHOLE_WORD.matcher(written.get(i));
      if (whole.matches() && !whole.group(1).startsWith(INPUT) && !isKnown(whole.group(1))) {
        notes.add(
            "warning: $%s in %s is none of Mycelium's variables, so it can't start: correct the name."
                .formatted(whole.group(1), place));
      }
      if (!ProgramVariables.isShellScript(written, i)) {
        boolean isScript = ProgramVariables.isScript(written, i);
        noteLeft(place, after.get(i), isScript, name -> why(name, isScript));
      }
    }
  }

  private void noteLeft(String place, String text, boolean isScript, UnaryOperator<String> why) {
    Matcher left = REFERENCE.matcher(text);
    while (left.find()) {
      String name = left.group(1);
      if (name.startsWith(OURS)
          || name.equals(PORT)
          || (!isScript && (USUAL.contains(name) || plain.env().containsKey(name)))) {
        notes.add("warning: $%s in %s stays text: %s.".formatted(name, place, why.apply(name)));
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
