package io.mycelium.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import picocli.CommandLine;

/** Runs commands for one fleet inside this process, and captures their output. */
public final class Verbs {
  private static final Set<String> WITHOUT_FLEET = Set.of("keys", "bundle", "init", "--version");

  private final Supplier<CommandLine> program;
  private final Path fleet;

  /** Verbs for the fleet in a directory. */
  public Verbs(Supplier<CommandLine> program, Path fleet) {
    this.program = program;
    this.fleet = fleet;
  }

  /**
   * The result of a command.
   *
   * @param verb the arguments
   * @param code 0 for success, 1 for a refusal or a failure, 2 for wrong usage
   * @param output its standard output
   * @param errors its standard error
   */
  public record Ended(List<String> verb, int code, String output, String errors) {
    /** Copies the list. */
    public Ended {
      verb = List.copyOf(verb);
    }

    /** The whole result in one line. */
    @Override
    public String toString() {
      return "'mycelium %s' ended with %d: %s %s"
          .formatted(String.join(" ", verb), code, errors.strip(), output.strip());
    }
  }

  /** Runs a verb to its end. */
  public Ended execute(List<String> verb) {
    List<String> arguments = new ArrayList<>(verb);
    if (!WITHOUT_FLEET.contains(verb.getFirst())) {
      // The words after -- are not the verb's own.
      int end = verb.contains("--") ? verb.indexOf("--") : verb.size();
      arguments.addAll(end, List.of("--data", fleet.toString()));
    }
    StringWriter output = new StringWriter();
    StringWriter errors = new StringWriter();
    int code =
        RootCommand.commandLineOf(verb.toArray(String[]::new))
            .orElseGet(program)
            .setOut(new PrintWriter(output, true))
            .setErr(new PrintWriter(errors, true))
            .execute(arguments.toArray(String[]::new));
    return new Ended(verb, code, output.toString(), errors.toString());
  }
}
