package io.mycelium.cli.autostart;

import io.mycelium.fleet.operator.RefusedException;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The variables that a node needs after a reboot, as the text of an {@code EnvironmentFile}. */
public final class UnitVariables {
  private static final Pattern CARRIED = Pattern.compile("(?i:(HTTPS?|NO)_PROXY)|MYCELIUM_\\w+");

  /** The credentials and targets of commands, and the variables that the launcher sets. */
  private static final Pattern NOT_FOR_NODES =
      Pattern.compile(
          "MYCELIUM_(.*(TOKEN|PASS|PKCS).*|(DEFAULT_)?DATA|JOURNAL|URL|CONTEXT|CONFIG|HOME|COMMAND|COMMIT|CONVERTED|SLOT|SUPERVISE|MAIN_.*)");

  private UnitVariables() {}

  /** The variables of an environment that concern a node. */
  static SortedMap<String, String> of(Map<String, String> environment) {
    SortedMap<String, String> carried = new TreeMap<>(environment);
    carried
        .keySet()
        .removeIf(CARRIED.asMatchPredicate().negate().or(NOT_FOR_NODES.asMatchPredicate()));
    return carried;
  }

  /** The variables with which a node runs the program of this command. */
  public static Map<String, String> ofThisCommand() {
    Map<String, String> variables = of(System.getenv());
    variables.putAll(ofCheckout());
    return variables;
  }

  /** A checkout has no runtime of its own, and must not build at boot. */
  private static Map<String, String> ofCheckout() {
    Path java = Path.of(System.getProperty("java.home"));
    return java.startsWith(System.getenv().getOrDefault("MYCELIUM_HOME", "/"))
        ? Map.of()
        : new TreeMap<>(Map.of("JAVA_HOME", java.toString(), "MYCELIUM_SKIP_BUILD", "1"));
  }

  /** The text with these variables, in place of the earlier ones of their names in either case. */
  static String merged(String before, Map<String, String> variables) {
    Stream<String> kept =
        before
            .lines()
            .filter(line -> variables.keySet().stream().noneMatch(nameIn(line)::equalsIgnoreCase));
    return Stream.concat(kept, variables.entrySet().stream().map(UnitVariables::line))
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }

  /** The names of the variables in a text. */
  static Stream<String> namesIn(String text) {
    return text.lines().map(UnitVariables::nameIn).filter(name -> name.matches("\\w+"));
  }

  private static String nameIn(String line) {
    return line.substring(0, Math.max(0, line.indexOf('='))).strip();
  }

  private static String line(Map.Entry<String, String> variable) {
    String value = variable.getValue().strip();
    if (!value.matches("[^\\r\\n]*")) {
      throw new RefusedException(
          "%s has a line break; set it without one".formatted(variable.getKey()));
    }
    return "%s=\"%s\"".formatted(variable.getKey(), value.replaceAll("[\"\\\\`$]", "\\\\$0"));
  }
}
