package io.mycelium.cli.audit;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The group of commands that query the event log. */
@Command(
    name = "audit",
    description = "Answers questions about the past from the event log.",
    mixinStandardHelpOptions = true,
    subcommands = {
      AuditVerifyCommand.class,
      AuditExportCommand.class,
      AuditCheckpointsCommand.class,
      AuditWitnessCommand.class,
      AuditAtCommand.class,
      AuditDiffCommand.class,
      AuditWhyCommand.class,
      AuditWhatIfCommand.class,
      AuditExposureCommand.class,
    })
public final class AuditCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "missing command: " + String.join(", ", spec.subcommands().keySet()));
  }
}
