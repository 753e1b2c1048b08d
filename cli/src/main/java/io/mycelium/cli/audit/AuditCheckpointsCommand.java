package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.routes.AuditApi;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Lists the latest checkpoint and the alarm of each node. */
@Command(
    name = "checkpoints",
    description =
        "Lists each node's latest checkpoint. Exits with 1 if a node has raised an alarm.",
    mixinStandardHelpOptions = true)
final class AuditCheckpointsCommand implements Callable<Integer> {

  private static final List<String> COLUMNS =
      List.of("node", "events", "index", "merkle-root", "at", "alarm");

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();
  @Mixin private final OutputOptions output = new OutputOptions();

  @Option(names = "--sign", description = "First has the asked node sign the log up to now.")
  private boolean sign;

  @Override
  public Integer call() throws IOException {
    JsonNode report = report();
    spec.commandLine().getOut().println(output.list(report.path("items"), COLUMNS));
    PrintWriter err = spec.commandLine().getErr();
    report.at("/facts/notes").forEach(note -> err.println("note: " + note.asText()));
    boolean quiet =
        report.path("items").valueStream().allMatch(n -> n.at("/facts/alarm").asText().isEmpty());
    return quiet ? ExitCodes.DONE : ExitCodes.FAILED;
  }

  private JsonNode report() throws IOException {
    if (sign) {
      return fleet.client().json(AuditApi.SIGN_CHECKPOINT.at());
    }
    return LocalLog.isNeeded(fleet)
        ? LocalLog.with(fleet.data(), (log, _) -> Json.MAPPER.valueToTree(log.checkpoints(false)))
        : fleet.client().json(AuditApi.LIST_CHECKPOINTS.at());
  }
}
