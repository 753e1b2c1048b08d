package io.mycelium.cli.bundle;

import io.mycelium.distribution.bundle.ProgramVariables;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A command that starts a shell.
 *
 * @param shell the index of the shell's word
 */
record ShellCall(List<String> command, int shell) {
  private static final Pattern WITH_PIPEFAIL = Pattern.compile("(.*/)?(ba|k|mk|z)sh");
  private static final Pattern SHELL = Pattern.compile("(.*/)?(a|ba|da|k|mk|z)?sh");

  /** Programs that run the command which follows their own arguments. */
  private static final Pattern WRAPPER =
      Pattern.compile(
          "(.*/)?(busybox|dumb-init|env|ionice|nice|nohup|setsid|stdbuf|taskset|time|timeout|tini|xvfb-run)");

  private static final Pattern WRAPPER_ARGUMENT =
      Pattern.compile("(?s)(-|[\\w.]+=).*|\\d[\\d.,-]*[smhd]?|\\dx?\\p{XDigit}+");

  /** A wrapper and one of its options whose value is the next word. */
  private static final Pattern OPTION_WITH_VALUE =
      Pattern.compile(
          "(.*/)?(env (-[uC]|--unset|--chdir)|ionice (-c|--class)|nice -n|stdbuf -[ioe]"
              + "|time (-[apqv]*[fo]|--format|--output)|timeout (-s|--signal))");

  /** The index of the word that names the command's program, after wrappers such as {@code env}. */
  static int program(List<String> command) {
    String wrapper = "";
    int at = 0;
    while (at + 1 < command.size()) {
      if (at > 0 && isArgument(wrapper, command.get(at - 1), command.get(at))) {
        at++;
      } else if (WRAPPER.matcher(command.get(at)).matches()) {
        wrapper = command.get(at++);
      } else {
        break;
      }
    }
    return at;
  }

  private static boolean isArgument(String wrapper, String previous, String word) {
    return WRAPPER_ARGUMENT.matcher(word).matches()
        || OPTION_WITH_VALUE.matcher(wrapper + " " + previous).matches()
        || (previous.matches("(.*/)?timeout") && word.startsWith("$"));
  }

  /** The shell that is the command's program, or else the first one that has an inline script. */
  static Optional<ShellCall> in(List<String> command) {
    int program = program(command);
    return IntStream.range(program, command.size())
        .filter(at -> SHELL.matcher(command.get(at)).matches())
        .mapToObj(at -> new ShellCall(command, at))
        .filter(call -> call.shell() == program || call.isInline())
        .findFirst();
  }

  /** The inline script, or the name of the script's file; empty if it reads standard input. */
  String operand() {
    return optionsEnd() < command.size() ? command.get(optionsEnd()) : "";
  }

  String name() {
    return command.get(shell);
  }

  boolean isInline() {
    return optionsEnd() < command.size() && ProgramVariables.isShellScript(command, optionsEnd());
  }

  /** Whether a failure in a pipe fails {@link #strict}. Not every {@code sh} has that option. */
  boolean checksPipes() {
    return WITH_PIPEFAIL.matcher(command.get(shell)).matches() || sets("pipefail");
  }

  /** The command with the options that it lacks to stop at the first failure. */
  List<String> strict() {
    List<String> added = new ArrayList<>();
    if (!setsErrexit()) {
      added.add("-e");
    }
    if (checksPipes() && !sets("pipefail")) {
      Collections.addAll(added, "-o", "pipefail");
    }
    // Bash takes its long options only before the others.
    int at = shell + 1;
    while (at < optionsEnd() && command.get(at).matches("--.+")) {
      at += command.get(at).matches("--(rcfile|init-file)") ? 2 : 1;
    }
    List<String> words = new ArrayList<>(command);
    words.addAll(Math.min(at, words.size()), added);
    return words;
  }

  boolean setsErrexit() {
    return sets("errexit") || options().stream().anyMatch(is -> is.matches("-[a-zA-Z]*e.*"));
  }

  boolean sets(String option) {
    int at = options().lastIndexOf(option);
    return at > 0 && options().get(at - 1).startsWith("-");
  }

  List<String> options() {
    return command.subList(shell + 1, optionsEnd());
  }

  private int optionsEnd() {
    return Math.min(ProgramVariables.afterOptions(command, shell), command.size());
  }
}
