package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.cli.base.OutputCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.TimeConverter;
import io.mycelium.cli.output.ExitCodes;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows what changed between two times. */
@Command(
    name = "diff",
    description = "Shows which nodes, instances, tasks and releases changed between two times.",
    preprocessor = TimeConverter.Positional.class)
final class AuditDiffCommand extends OutputCommand implements Callable<Integer> {

  @Mixin private final AuditSource source = new AuditSource();

  @Parameters(
      index = "0",
      paramLabel = "T1",
      description = "The earlier TIME. " + TimeConverter.HELP,
      converter = TimeConverter.class)
  private Instant from = Instant.EPOCH;

  @Parameters(
      index = "1",
      paramLabel = "T2",
      description = "The later TIME.",
      converter = TimeConverter.class)
  private Instant to = Instant.EPOCH;

  @Override
  public Integer call() {
    JsonNode answer =
        source.ask(
            source.checked(() -> new AuditQuery.Diff(source.covered(from), source.covered(to))));
    List<String> columns = List.of("kind", "resource", "change", "details");
    source.print(output, answer, () -> output.list(Answers.items(answer), columns));
    return ExitCodes.DONE;
  }
}
