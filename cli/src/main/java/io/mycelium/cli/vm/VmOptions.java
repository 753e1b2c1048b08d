package io.mycelium.cli.vm;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of the commands that change a machine. */
final class VmOptions {
  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin final FleetOptions fleet = new FleetOptions();
  @Mixin final OutputOptions output = new OutputOptions();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long the machine may take (default: ${DEFAULT-VALUE}).",
      converter = SecondsConverter.class,
      defaultValue = "60")
  Duration limit = Duration.ZERO;

  MachineTasks tasks() {
    return new MachineTasks(fleet.client(), output.display(), spec.commandLine().getErr());
  }

  int done(JsonNode resource, String sentence) {
    spec.commandLine().getOut().println(output.done(resource, output.display().named(sentence)));
    return ExitCodes.DONE;
  }
}
