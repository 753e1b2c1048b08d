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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes the shell of an operation stop at the first failure. The options go into the signed
 * command, so they are part of the reuse key, and nodes need not know of them. Child shells do not
 * inherit them, so a script of the folder that another one starts must have its own.
 *
 * @param isInFolder whether relative paths of the command name the component's files
 */
record ShellErrors(YamlField operation, ProgramFiles content, boolean isInFolder) {
  /** The field, of the file or of an operation, that chooses the mode. */
  static final String FIELD = "shell-errors";

  private static final String MOUNTED = "/mycelium/component/";
  private static final int MAX_SCRIPT_BYTES = 16 << 20;
  private static final Pattern BLANKS = Pattern.compile("\\s+");
  private static final Pattern COMPUTED_FOLDER =
      Pattern.compile("\\$(\\(.*\\)|\\{(?!MYCELIUM_).*\\}|(?!MYCELIUM_)\\w+)/");

  private record Script(String name, String folder, ShellScript.Findings found) {}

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
    ShellCall strict = new ShellCall(call.strict(), call.shell());
    check(strict, "", "", new HashSet<>());
    return operation.checked(() -> new Program.Operation(strict.command())).command();
  }

  /**
   * Refuses a shell that passes over a failure in its script, or in one which that starts.
   *
   * @param origin the place where a script starts this shell; empty for the operation's own
   * @param folder the folder of the script that starts it
   */
  private void check(ShellCall call, String origin, String folder, Set<List<String>> seen)
      throws IOException {
    if (call.isInline()) {
      check(call, origin, new Script("the inline script", folder, parsed(call.operand())), seen);
    } else {
      checkFile(call, origin, resolved(call.operand(), folder), seen);
    }
  }

  private void checkFile(ShellCall call, String origin, String word, Set<List<String>> seen)
      throws IOException {
    Optional<Path> file = file(word);
    if (file.isEmpty()) {
      return;
    }
    String name = content.top().relativize(file.get()).toString();
    if (seen.add(List.of(name, call.name(), String.join(" ", call.options())))) {
      String folder = name.contains("/") ? name.replaceFirst("/[^/]*$", "") : "";
      check(
          call, origin, new Script(name, folder, parsed(read(file.get(), MAX_SCRIPT_BYTES))), seen);
    }
  }

  private void check(ShellCall call, String origin, Script script, Set<List<String>> seen)
      throws IOException {
    if (!origin.isEmpty()) {
      requireOwnOptions(call, origin, script);
    } else if (!call.checksPipes() && !script.found().pipeLines().isEmpty()) {
      throw operation.refusal(
          ("line %d of %s has a pipe, and sh succeeds even if a command before the '|' fails."
                  + " Name bash instead, in the command or in the line #!. If your sh has the option, as"
                  + " BusyBox does, write [sh, -o, pipefail, ...]. To ignore all failures but the"
                  + " last command's, add '%s: ignore'")
              .formatted(script.found().pipeLines().getFirst(), script.name(), FIELD));
    }
    for (String included : script.found().included()) {
      checkFile(call, "", resolved(included, script.folder()), seen);
    }
    for (ShellScript.Command command : script.found().commands()) {
      Optional<ShellCall> child = child(command, script);
      if (child.isPresent() && !child.get().options().contains("+e")) {
        String place = "line %d of %s".formatted(command.line(), script.name());
        check(child.get(), place, script.folder(), seen);
      }
    }
  }

  /** The shell that a command starts, by its name or by the path of another script. */
  private Optional<ShellCall> child(ShellScript.Command command, Script parent) throws IOException {
    List<String> words = new ArrayList<>(command.words());
    int at = ShellCall.program(words);
    String program = resolved(words.get(at), parent.folder());
    words.set(at, program);
    Optional<ShellCall> named = ShellCall.in(words);
    boolean isOtherScript =
        program.contains("/")
            && file(program).filter(Files::isExecutable).isPresent()
            && !file(program).equals(file("./" + parent.name()));
    return named.isEmpty() && isOtherScript ? withInterpreter(words) : named;
  }

  private void requireOwnOptions(ShellCall call, String origin, Script script) throws IOException {
    List<ShellScript.Command> commands = new ArrayList<>(script.found().commands());
    for (String included : script.found().included()) {
      Optional<Path> file = file(resolved(included, script.folder()));
      if (file.isPresent()) {
        commands.addAll(parsed(read(file.get(), MAX_SCRIPT_BYTES)).commands());
      }
    }
    List<ShellCall> options = new ArrayList<>(List.of(call));
    commands.stream()
        .filter(command -> command.words().getFirst().equals("set"))
        .forEach(command -> options.add(new ShellCall(command.words(), 0)));
    boolean lacksErrexit =
        commands.stream().filter(ShellScript.Command::needsErrexit).count() > 1
            && options.stream().noneMatch(ShellCall::setsErrexit);
    boolean lacksPipefail =
        !script.found().pipeLines().isEmpty()
            && options.stream().noneMatch(each -> each.sets("pipefail"));
    if (lacksErrexit || lacksPipefail) {
      throw operation.refusal(
          ("%s starts %s in a shell of its own, which goes on after a failure."
                  + " Start it with '%s', or with '%s +e' if it handles its failures itself")
              .formatted(
                  origin,
                  script.name(),
                  lacksPipefail ? "bash -e -o pipefail" : call.name() + " -e",
                  call.name()));
    }
  }

  private ShellScript.Findings parsed(String script) {
    // An installer's script ends where its archive begins.
    int end = script.indexOf('\0');
    return operation.checked(() -> ShellScript.read(end < 0 ? script : script.substring(0, end)));
  }

  /** Takes a variable or a substitution at the start of a path for the script's own folder. */
  private static String resolved(String word, String folder) {
    Matcher start = COMPUTED_FOLDER.matcher(word);
    return start.lookingAt()
        ? "./" + (folder.isEmpty() ? "" : folder + "/") + word.substring(start.end())
        : word;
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
