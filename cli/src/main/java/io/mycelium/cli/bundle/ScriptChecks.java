package io.mycelium.cli.bundle;

import java.io.IOException;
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
 * Refuses the failures in a script that the options of an operation's shell can't reveal: in a pipe
 * of {@code sh}, in the background, and in a child shell, which does not inherit the options.
 */
record ScriptChecks(YamlField operation, FolderScripts scripts) {
  private static final int MAX_SCRIPT_BYTES = 16 << 20;
  private static final Pattern COMPUTED_FOLDER =
      Pattern.compile("\\$(\\(.*\\)|\\{(?!MYCELIUM_).*\\}|(?!MYCELIUM_)\\w+)/");

  private record Script(String name, String folder, ShellScript.Findings found) {}

  /** Checks the script of the operation's own shell, and all that it starts. */
  void check(ShellCall call) throws IOException {
    check(call, "", "", new HashSet<>());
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
    Optional<Path> file = scripts.file(word);
    if (file.isEmpty()) {
      return;
    }
    String name = scripts.content().top().relativize(file.get()).toString();
    if (seen.add(List.of(name, call.name(), String.join(" ", call.options())))) {
      String folder = name.contains("/") ? name.replaceFirst("/[^/]*$", "") : "";
      check(
          call,
          origin,
          new Script(name, folder, parsed(FolderScripts.read(file.get(), MAX_SCRIPT_BYTES))),
          seen);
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
              .formatted(script.found().pipeLines().getFirst(), script.name(), ShellErrors.FIELD));
    }
    requireWatched(script);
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

  private void requireWatched(Script script) {
    if (script.found().unwatched().isEmpty()) {
      return;
    }
    ShellScript.Background first = script.found().unwatched().getFirst();
    String advice =
        switch (first.operator()) {
          case "&" ->
              "a command in the background. Keep its id with 'pid=$!', and later call 'wait $pid'; a plain 'wait' always succeeds";
          case "<" -> "a command in <(...). Write '<(COMMAND || kill $$)'";
          default -> "a command in >(...). Give it its input through a pipe or a file";
        };
    throw operation.refusal(
        "the shell would ignore a failure in line %d of %s, which has %s. If it may fail, write 'COMMAND || true'"
            .formatted(first.line(), script.name(), advice));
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
            && scripts.file(program).filter(Files::isExecutable).isPresent()
            && !scripts.file(program).equals(scripts.file("./" + parent.name()));
    return named.isEmpty() && isOtherScript ? scripts.withInterpreter(words) : named;
  }

  private void requireOwnOptions(ShellCall call, String origin, Script script) throws IOException {
    List<ShellScript.Command> commands = new ArrayList<>(script.found().commands());
    for (String included : script.found().included()) {
      Optional<Path> file = scripts.file(resolved(included, script.folder()));
      if (file.isPresent()) {
        commands.addAll(parsed(FolderScripts.read(file.get(), MAX_SCRIPT_BYTES)).commands());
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
}
