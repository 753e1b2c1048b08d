package io.mycelium.cli.bundle;

import io.mycelium.distribution.bundle.ProgramTree;
import io.mycelium.distribution.bundle.ProgramVariables;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Finds shell scripts that succeed although a command in one of their pipes has failed. */
final class ShellPipes {
  static final String WARNING =
      "its script has a pipe, so the task succeeds even if a command before the '|' fails. Run it"
          + " with bash, and begin it with 'set -euo pipefail'.";

  private static final String OPTION = "pipefail";
  private static final int MAX_READ_BYTES = 1 << 20;
  private static final Pattern COMMENT_OR_QUOTED = Pattern.compile("(?<!\\S)#[^\\n]*|'[^']*'");

  /** Without spaces around it, a bar is more often part of a pattern. */
  private static final Pattern PIPE = Pattern.compile("\\s\\|&?\\s");

  private ShellPipes() {}

  /** Looks at the command's inline scripts, and at the {@code .sh} files that it names. */
  static boolean hideFailures(List<String> command, ProgramTree tree) throws IOException {
    if (command.contains(OPTION)) {
      return false;
    }
    for (int i = 0; i < command.size(); i++) {
      String script =
          ProgramVariables.isShellScript(command, i) ? command.get(i) : read(command.get(i), tree);
      if (!script.contains(OPTION)
          && PIPE.matcher(COMMENT_OR_QUOTED.matcher(script).replaceAll("")).find()) {
        return true;
      }
    }
    return false;
  }

  private static String read(String word, ProgramTree tree) throws IOException {
    Path file = tree.files().get(word.replaceFirst("^\\./", ""));
    if (file == null || !word.endsWith(".sh")) {
      return "";
    }
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(MAX_READ_BYTES), StandardCharsets.UTF_8);
    }
  }
}
