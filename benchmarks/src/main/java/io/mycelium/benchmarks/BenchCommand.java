package io.mycelium.benchmarks;

import io.mycelium.benchmarks.component.AcquireBench;
import io.mycelium.benchmarks.component.DensityBench;
import io.mycelium.benchmarks.component.LoadBench;
import io.mycelium.benchmarks.component.NeighbourBench;
import io.mycelium.benchmarks.component.TaskBench;
import io.mycelium.benchmarks.component.TiersBench;
import io.mycelium.benchmarks.component.UnloadBench;
import io.mycelium.benchmarks.consensus.ConsensusBench;
import io.mycelium.benchmarks.host.HostBench;
import io.mycelium.benchmarks.infrastructure.NetworkBench;
import io.mycelium.benchmarks.infrastructure.StorageBench;
import io.mycelium.benchmarks.infrastructure.VmBench;
import io.mycelium.benchmarks.journal.AgedBench;
import io.mycelium.benchmarks.journal.AttestBench;
import io.mycelium.benchmarks.journal.DashboardBench;
import io.mycelium.benchmarks.journal.LogBench;
import io.mycelium.benchmarks.journal.TaskListBench;
import io.mycelium.benchmarks.node.HealBench;
import io.mycelium.benchmarks.node.JoinBench;
import io.mycelium.benchmarks.node.StartBench;
import io.mycelium.benchmarks.node.WorkersBench;
import io.mycelium.benchmarks.program.ExecBench;
import io.mycelium.benchmarks.program.FilesBench;
import io.mycelium.benchmarks.program.ImageBench;
import io.mycelium.benchmarks.program.PipelineBench;
import io.mycelium.benchmarks.program.ProgramBench;
import io.mycelium.benchmarks.program.ServiceBench;
import io.mycelium.benchmarks.release.ReleaseLogBench;
import io.mycelium.benchmarks.release.RevokeBench;
import io.mycelium.benchmarks.release.SourceBench;
import io.mycelium.benchmarks.release.SwarmSimulationBench;
import io.mycelium.benchmarks.release.VerifyBench;
import io.mycelium.benchmarks.scale.ScaleBench;
import io.mycelium.benchmarks.throughput.JobsBench;
import io.mycelium.benchmarks.throughput.ThroughputBench;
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
        .addSubcommand(new HostBench())
        .addSubcommand(new TiersBench())
        .addSubcommand(new NeighbourBench())
        .addSubcommand(new DensityBench())
        .addSubcommand(new LogBench(program))
        .addSubcommand(new VerifyBench())
        .addSubcommand(new SourceBench())
        .addSubcommand(new ReleaseLogBench())
        .addSubcommand(new AgedBench())
        .addSubcommand(new AttestBench(program))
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
        .addSubcommand(new ExecBench())
        .addSubcommand(new ServiceBench(program))
        .addSubcommand(new JoinBench())
        .addSubcommand(new WorkersBench(program))
        .addSubcommand(new RevokeBench(program))
        .addSubcommand(new HealBench())
        .addSubcommand(new NetworkBench())
        .addSubcommand(new ConsensusBench(program))
        .addSubcommand(new VmBench())
        .addSubcommand(new StorageBench())
        .addSubcommand(new SwarmSimulationBench());
  }

  @Override
  public void run() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "name a benchmark: " + String.join(", ", spec.subcommands().keySet()));
  }
}
