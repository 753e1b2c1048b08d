package io.mycelium.benchmarks.cli;

import io.mycelium.benchmarks.BenchCommand;
import io.mycelium.benchmarks.component.BenchNodeCommand;
import io.mycelium.benchmarks.scale.BenchMembersCommand;
import io.mycelium.benchmarks.swarm.BenchPeerCommand;
import io.mycelium.benchmarks.swarm.SwarmBench;
import io.mycelium.benchmarks.throughput.RestateCommand;
import io.mycelium.cli.CommandProvider;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine;

/** Adds {@code bench} and the hidden commands of its child processes. */
public final class BenchCommands implements CommandProvider {
  @Override
  public List<CommandLine> commands(Supplier<CommandLine> program) {
    return List.of(
        BenchCommand.commandLine(program).addSubcommand(new SwarmBench()),
        new CommandLine(new BenchNodeCommand()),
        new CommandLine(new BenchMembersCommand()),
        new CommandLine(new BenchPeerCommand()),
        new CommandLine(new RestateCommand()));
  }
}
