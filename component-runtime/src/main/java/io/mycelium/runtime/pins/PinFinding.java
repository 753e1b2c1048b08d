package io.mycelium.runtime.pins;

import java.util.ArrayList;
import java.util.List;

/**
 * A call that pins a component or reaches beyond it.
 *
 * @param rule the kind of call
 * @param jar the file name of the jar
 * @param className the class that calls, with dots
 * @param method the name of the method that calls
 * @param line in the source, or 0 where the class file does not say it
 * @param call the called method, as {@code class.method}
 */
public record PinFinding(
    PinRule rule, String jar, String className, String method, int line, String call) {
  /** How many findings one message shows. */
  private static final int MAX_SHOWN = 25;

  /** Findings as a message: a heading, then one line for each. */
  public static String listed(String heading, List<PinFinding> findings) {
    List<String> lines = new ArrayList<>();
    lines.add(heading);
    findings.stream().limit(MAX_SHOWN).map(PinFinding::text).forEach(lines::add);
    if (findings.size() > MAX_SHOWN) {
      lines.add("and %d more".formatted(findings.size() - MAX_SHOWN));
    }
    return String.join("\n  ", lines);
  }

  /** Names the classes that can end the JVM, for whoever builds or publishes the component. */
  public static String exitWarning(List<PinFinding> exits) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%d calls can end the JVM, and with it the node; if one may run, declare the isolation"
                .formatted(exits.size())
            + " 'process':");
    List<String> callers =
        exits.stream()
            .map(each -> "%s (%s) calls %s".formatted(each.className, each.jar, each.call))
            .distinct()
            .toList();
    callers.stream().limit(MAX_SHOWN).forEach(lines::add);
    if (callers.size() > MAX_SHOWN) {
      lines.add("and %d more".formatted(callers.size() - MAX_SHOWN));
    }
    // The jar's author chose these names, and they go to a terminal.
    lines.replaceAll(line -> line.replaceAll("\\p{Cc}", "?"));
    return String.join("\n  ", lines);
  }

  /** The finding's location, its harm and the remedy. */
  public String text() {
    return "%s in %s.%s%s (%s) calls %s: %s; %s"
        .formatted(
            rule.id(),
            className,
            method,
            line > 0 ? ":" + line : "",
            jar,
            call,
            rule.why(),
            rule.remedy());
  }
}
