package io.mycelium.cli.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the published scripts that commands name.
 *
 * @param isInFolder whether relative paths of a command name the component's files
 */
record FolderScripts(ProgramFiles content, boolean isInFolder) {
  private static final String MOUNTED = "/mycelium/component/";
  private static final Pattern BLANKS = Pattern.compile("\\s+");

  /** The call that the system makes of a command whose program is a shell script of the folder. */
  Optional<ShellCall> withInterpreter(List<String> command) throws IOException {
    int at = ShellCall.program(command);
    String word = command.get(at);
    // Only the node looks for a bare name in the folder; a wrapper searches the PATH.
    Optional<Path> file = at == 0 || word.contains("/") ? file(word) : Optional.empty();
    if (file.isEmpty()) {
      return Optional.empty();
    }
    List<String> interpreter = interpreter(read(file.get(), ProgramFiles.MAX_FIRST_LINE_BYTES));
    List<String> words = new ArrayList<>(command);
    words.set(at, word.matches("\\.?/.*") ? word : "./" + word);
    words.addAll(at, interpreter);
    return ShellCall.in(interpreter).map(call -> new ShellCall(words, at + call.shell()));
  }

  /** The words of the line {@code #!}. A text file without one is run by {@code /bin/sh}. */
  private static List<String> interpreter(String start) {
    if (start.startsWith("#!")) {
      return BLANKS.splitAsStream(start.substring(2).replaceFirst("(?s)\n.*", "").strip()).toList();
    }
    return start.contains("\0") ? List.of() : List.of("/bin/sh");
  }

  /** The published file that a word of the command names. */
  Optional<Path> file(String word) throws IOException {
    if (word.startsWith(MOUNTED)) {
      return content.published(word.substring(MOUNTED.length()));
    }
    return isInFolder && !word.startsWith("/") ? content.published(word) : Optional.empty();
  }

  static String read(Path file, int maxBytes) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(maxBytes), UTF_8);
    }
  }
}
