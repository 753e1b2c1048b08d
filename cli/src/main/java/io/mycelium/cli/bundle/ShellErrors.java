package io.mycelium.cli.bundle;

import io.mycelium.distribution.bundle.Program;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Makes the shell of an operation stop at the first failure. The options go into the signed
 * command, so they are part of the reuse key, and nodes need not know of them.
 */
record ShellErrors(YamlField operation, FolderScripts scripts) {
  /** The field, of the file or of an operation, that chooses the mode. */
  static final String FIELD = "shell-errors";

  /** Whether these fields leave the shell's options alone; {@code usual} if they don't say. */
  static boolean areIgnored(YamlField parent, boolean usual) {
    YamlField field = parent.fields().get(FIELD);
    if (field != null && !field.text().matches("fail|ignore")) {
      throw field.refusal("'%.80s' is neither fail nor ignore".formatted(field.text()));
    }
    return field == null ? usual : field.text().equals("ignore");
  }

  /** The command to sign; refuses a script whose failure the shell can't report. */
  List<String> strict(List<String> written) throws IOException {
    // A script of the folder may be given a shell to run, as an entry point is.
    Optional<ShellCall> named = ShellCall.in(written);
    List<String> command = named.isPresent() ? checked(named.get()) : written;
    Optional<ShellCall> implied = scripts.withInterpreter(command);
    return implied.isPresent() ? checked(implied.get()) : command;
  }

  private List<String> checked(ShellCall call) throws IOException {
    ShellCall strict = new ShellCall(call.strict(), call.shell());
    new ScriptChecks(operation, scripts).check(strict);
    return operation.checked(() -> new Program.Operation(strict.command())).command();
  }
}
