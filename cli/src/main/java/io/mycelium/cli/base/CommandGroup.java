package io.mycelium.cli.base;

import java.util.TreeSet;
import picocli.CommandLine.Command;

/** A command that only has subcommands. Of its methods, only the one that is called is built. */
@Command(addMethodSubcommands = false)
public abstract class CommandGroup extends BaseCommand {
  private final String choices;

  /** A group whose usage error lists its subcommands in alphabetical order. */
  protected CommandGroup() {
    this("");
  }

  /** A group whose usage error lists its subcommands in these words. */
  protected CommandGroup(String choices) {
    this.choices = choices;
  }

  @Override
  public final Integer call() {
    String sorted = String.join(", ", new TreeSet<>(spec().subcommands().keySet()));
    throw usage("missing command: " + (choices.isEmpty() ? sorted : choices));
  }
}
