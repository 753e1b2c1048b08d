package io.mycelium.distribution.bundle;

import io.mycelium.distribution.extension.HealthCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the node's variables in the commands of a program. These rules are part of the bundle
 * format: a change needs a new version of the manifest.
 *
 * <p>Every program gets {@link #WHOLE_WORD} and, with a health check, {@link Program#PORT}
 * replaced. A packed one also gets {@link #INSIDE} replaced, except in a script. No value is
 * searched again, and a task's input only ever becomes a whole word.
 *
 * @param values gives a {@code MYCELIUM_} variable of the attempt, or null if it is not set
 * @param port the attempt's port; 0 if it has none
 */
public record ProgramVariables(
    Program program, Function<String, @Nullable String> values, int port) {
  private static final String INPUT = "MYCELIUM_INPUT_";
  private static final String SETTING = "MYCELIUM_SETTING_";
  private static final String NAMES =
      "PORT|MYCELIUM_(?:INPUTS|OUTPUTS|STATE|SECRETS|SETTINGS|JAVA|TASK|ATTEMPT|NODE|SETTING_[A-Z0-9_]+)";

  /** A word that is a variable, or any but an input followed by a path. */
  public static final Pattern WHOLE_WORD =
      Pattern.compile("\\$(?!MYCELIUM_INPUT_[A-Z0-9_]*/)(MYCELIUM_[A-Z0-9_]+)(/.*)?");

  /** A variable other than an input, with or without braces. */
  public static final Pattern INSIDE =
      Pattern.compile("\\$(?:(" + NAMES + ")(?![A-Za-z0-9_])|\\{(" + NAMES + ")})");

  private static final Pattern SHELL = Pattern.compile("(.*/)?(a|ba|da|k|mk|z|fi)?sh");
  private static final Pattern SCRIPT_OPTION = Pattern.compile("-[A-Za-z]*c[A-Za-z]*|--command");
  private static final Pattern OPTION = Pattern.compile("[-+][-A-Za-z]*");
  private static final Pattern OPTION_WITH_VALUE =
      Pattern.compile("[-+][A-Za-z]*[oO][A-Za-z]*|--rcfile|--init-file");
  private static final Pattern SPACE = Pattern.compile("\\s");

  /**
   * The command of an operation, or of its health check, as a list that may be changed.
   *
   * @throws IllegalArgumentException if it uses a variable that is not set
   */
  public List<String> command(Program.Operation operation, boolean isCheck) {
    HealthCheck health = operation.health();
    List<String> written = isCheck && health != null ? health.target() : operation.command();
    List<String> words = new ArrayList<>();
    for (String each : written) {
      String word =
          health == null ? each : Program.PORT.matcher(each).replaceAll(Integer.toString(port));
      boolean inside = program.packed() && !isScript(written, words.size());
      Matcher whole = WHOLE_WORD.matcher(word);
      if (whole.matches()) {
        String rest = word.substring(whole.end(1));
        words.add(value(whole.group(1)) + (inside ? in(rest) : rest));
      } else {
        words.add(inside ? in(word) : word);
      }
    }
    return words;
  }

  /** Whether a word may be code: it has white space, or is the script of a shell. */
  public static boolean isScript(List<String> command, int index) {
    return SPACE.matcher(command.get(index)).find() || isShellScript(command, index);
  }

  /**
   * Whether a word is the first after the options of a shell, among which is {@code -c}. The shell
   * replaces the variables in it.
   */
  public static boolean isShellScript(List<String> command, int index) {
    return IntStream.range(0, index)
        .anyMatch(at -> SHELL.matcher(command.get(at)).matches() && script(command, at) == index);
  }

  /** The index of the script of the shell at this index; -1 if the shell reads a file. */
  private static int script(List<String> command, int shell) {
    int end = afterOptions(command, shell);
    return command.stream().limit(end).skip(shell + 1L).anyMatch(SCRIPT_OPTION.asMatchPredicate())
        ? end
        : -1;
  }

  /** The index after the options of the shell at this index; it may lie beyond the command. */
  public static int afterOptions(List<String> command, int shell) {
    int at = shell + 1;
    while (at < command.size() && OPTION.matcher(command.get(at)).matches()) {
      at += OPTION_WITH_VALUE.matcher(command.get(at)).matches() ? 2 : 1;
    }
    return at;
  }

  private String in(String text) {
    return INSIDE
        .matcher(text)
        .replaceAll(
            found -> {
              String name = Objects.requireNonNullElse(found.group(1), found.group(2));
              return Matcher.quoteReplacement(
                  name.equals("PORT") ? portOr(found.group()) : value(name));
            });
  }

  private String portOr(String text) {
    int known = port != 0 ? port : program.fixedPort();
    return known == 0 ? text : Integer.toString(known);
  }

  private String value(String name) {
    String value = values.apply(name);
    if (value == null) {
      throw new IllegalArgumentException(
          "the command uses $%s, which is not set: %s".formatted(name, remedy(name)));
    }
    return value;
  }

  private static String remedy(String name) {
    if (name.startsWith(SETTING)) {
      return "set the component's key with 'mycelium config set', or in mycelium.conf if it is a secret";
    }
    return name.startsWith(INPUT)
        ? "pass %s=VALUE".formatted(name.substring(INPUT.length()).toLowerCase(Locale.ROOT))
        : "correct its name in component.yaml";
  }
}
