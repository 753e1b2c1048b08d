package io.mycelium.simulation;

import io.mycelium.cli.CommandProvider;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine;

/** Adds {@code simulate} to the program. */
public final class SimulationCommands implements CommandProvider {
  @Override
  public List<CommandLine> commands(Supplier<CommandLine> program) {
    return List.of(new CommandLine(new SimulateCommand()));
  }
}
