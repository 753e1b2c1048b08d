package io.mycelium.cli.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.bundle.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Makes the shell of an operation stop at the first failure. The options go into the signed
 * command, so they are part of the reuse key, nodes need not know of them, and child shells do not
 * inherit them.
 *
 * @param isInFolder whether relative paths of the command name the component's files
 */
record ShellErrors(YamlField operation, ProgramFiles content, boolean isInFolder) {
  /** The field, of the file or of an operation, that chooses the mode. */
  static final String FIELD = "shell-errors";

  private static final String MOUNTED = "/mycelium/component/";
  private static final int MAX_SCRIPT_BYTES = 16 << 20;
  private static final Pattern BLANKS = Pattern.compile("\\s+");

  /** Whether these fields leave the shell's options alone; {@code usual} if they don't say. */
  static boolean areIgnored(YamlField parent, boolean usual) {
    YamlField field = parent.fields().get(FIELD);
    if (field != null && !field.text().matches("fail|ignore")) {
      throw field.refusal("'%.80s' is neither fail nor ignore".formatted(field.text()));
    }
    return field == null ? usual : field.text().equals("ignore");
  }

  /** The command to sign; refuses a pipe whose failure the shell can't report. */
  List<String> strict(List<String> written) throws IOException {
    // A script of the folder may be given a shell to run, as an entry point is.
    Optional<ShellCall> named = ShellCall.in(written);
    List<String> command = named.isPresent() ? checked(named.get()) : written;
    Optional<ShellCall> implied = withInterpreter(command);
    return implied.isPresent() ? checked(implied.get()) : command;
  }

  private List<String> checked(ShellCall call) throws IOException {
    if (!call.checksPipes()) {
      if (call.isInline()) {
        refusePipes("the inline script", call.operand(), call, new HashSet<>());
      } else {
        refusePipesOfFile(call.operand(), call, new HashSet<>());
      }
    }
    return operation.checked(() -> new Program.Operation(call.strict())).command();
  }

  /** The call that the system makes of a command whose program is a shell script of the folder. */
  private Optional<ShellCall> withInterpreter(List<String> command) throws IOException {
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

  private void refusePipesOfFile(String word, ShellCall call, Set<Path> seen) throws IOException {
    Optional<Path> file = file(word);
    if (file.isPresent() && seen.add(file.get())) {
      String name = content.top().relativize(file.get()).toString();
      refusePipes(name, read(file.get(), MAX_SCRIPT_BYTES), call, seen);
    }
  }

  private void refusePipes(String name, String script, ShellCall call, Set<Path> seen)
      throws IOException {
    ShellScript.Findings found = operation.checked(() -> ShellScript.read(script));
    if (!found.pipeLines().isEmpty()) {
      throw operation.refusal(
          ("line %d of %s has a pipe, and sh succeeds even if a command before the '|' fails."
                  + " Name bash instead, in the command or in the line #!. If your sh has the option, as"
                  + " BusyBox does, write [sh, -o, pipefail, ...]. To ignore all failures but the"
                  + " last command's, add '%s: ignore'")
              .formatted(found.pipeLines().getFirst(), name, FIELD));
    }
    String folder = call.operand().contains("/") ? call.operand().replaceFirst("/[^/]*$", "") : ".";
    for (String included : found.included()) {
      refusePipesOfFile(included.replace("$(dirname $0)", folder), call, seen);
    }
  }

  /** The published file that a word of the command names. */
  private Optional<Path> file(String word) throws IOException {
    if (word.startsWith(MOUNTED)) {
      return content.published(word.substring(MOUNTED.length()));
    }
    return isInFolder && !word.startsWith("/") ? content.published(word) : Optional.empty();
  }

  private static String read(Path file, int maxBytes) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(maxBytes), UTF_8);
    }
  }
}
