package io.mycelium.cli.audit;

import io.mycelium.cli.base.BaseCommand;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Prints the key that has signed a proof, for other tools. */
@Command(
    name = "proof-key",
    description =
        "Checks that a member of the fleet has signed a proof, and prints its public key for tools such as cosign.")
final class AuditProofKeyCommand extends BaseCommand {
  @Parameters(paramLabel = "PROOF", description = "A file of 'audit attest'; it needs no fleet.")
  private Path file = Path.of("");

  @Mixin private final FleetDemand fleet = new FleetDemand();

  @Override
  public Integer call() {
    return print(fleet.attestation(file, this).pem());
  }
}
