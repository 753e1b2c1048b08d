package io.mycelium.cli.audit;

import io.mycelium.cli.base.CommandGroup;
import picocli.CommandLine.Command;

/** The group of commands that query the event log. */
@Command(
    name = "audit",
    description = "Answers questions about the past from the event log.",
    subcommands = {
      AuditVerifyCommand.class,
      AuditExportCommand.class,
      AuditAttestCommand.class,
      AuditProofKeyCommand.class,
      AuditCheckpointsCommand.class,
      AuditWitnessCommand.class,
      AuditAtCommand.class,
      AuditDiffCommand.class,
      AuditWhyCommand.class,
      AuditWhatIfCommand.class,
      AuditExposureCommand.class,
    })
public final class AuditCommand extends CommandGroup {

  public AuditCommand() {
    super(
        "verify, export, attest, proof-key, checkpoints, witness, at, diff, why, what-if, exposure");
  }
}
