package io.mycelium.benchmarks;

import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Measures the project's promised figures, on fleets of its own. */
@Command(
    name = "bench",
    description = "Runs a benchmark and compares its results with their targets.",
    mixinStandardHelpOptions = true)
public final class BenchCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  private BenchCommand() {}

  /** The command with its benches, which run their own commands through this program. */
  public static CommandLine commandLine(Supplier<CommandLine> program) {
    return new CommandLine(new BenchCommand())
        .addSubcommand(new StartBench(program))
        .addSubcommand(new AcquireBench(program))
        .addSubcommand(new LoadBench(program))
        .addSubcommand(new UnloadBench())
        .addSubcommand(new EvictBench())
        .addSubcommand(new TiersBench())
        .addSubcommand(new NeighbourBench())
        .addSubcommand(new DensityBench())
        .addSubcommand(new LogBench(program))
        .addSubcommand(new VerifyBench())
        .addSubcommand(new SourceBench())
        .addSubcommand(new ReleaseLogBench())
        .addSubcommand(new AgedBench())
        .addSubcommand(new TaskListBench(program))
        .addSubcommand(new DashboardBench(program))
        .addSubcommand(new TaskBench(program))
        .addSubcommand(new ProgramBench(program))
        .addSubcommand(new ImageBench(program))
        .addSubcommand(new ThroughputBench(program))
        .addSubcommand(new ScaleBench(program))
        .addSubcommand(new JobsBench(program))
        .addSubcommand(new FilesBench())
        .addSubcommand(new PipelineBench())
        .addSubcommand(new ServiceBench(program))
        .addSubcommand(new JoinBench())
        .addSubcommand(new WorkersBench(program))
        .addSubcommand(new RevokeBench(program))
        .addSubcommand(new HealBench())
        .addSubcommand(new NetworkBench())
        .addSubcommand(new ConsensusBench(program))
        .addSubcommand(new VmBench())
        .addSubcommand(new StorageBench())
        .addSubcommand(new SwarmSimulationBench())
        .addSubcommand(new TraceCommand());
  }

  @Override
  public void run() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "name a benchmark: " + String.join(", ", spec.subcommands().keySet()));
  }
}
