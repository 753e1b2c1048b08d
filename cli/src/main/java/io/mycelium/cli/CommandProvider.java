package io.mycelium.cli;

import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine;

/** Commands from a jar that is not part of the program; found with {@code ServiceLoader}. */
public interface CommandProvider {
  /**
   * The commands to add.
   *
   * @param program makes a command line on which they can run the program's own commands
   */
  List<CommandLine> commands(Supplier<CommandLine> program);
}
