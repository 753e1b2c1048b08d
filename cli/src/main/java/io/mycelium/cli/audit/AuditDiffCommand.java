package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.TimeConverter;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows what changed between two times. */
@Command(
    name = "diff",
    description = "Shows which nodes, instances, tasks and releases changed between two times.",
    preprocessor = TimeConverter.Positional.class)
final class AuditDiffCommand extends QueryCommand {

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
        source.ask(checked(() -> new AuditQuery.Diff(source.covered(from), source.covered(to))));
    List<String> columns = List.of("kind", "resource", "change", "details");
    return answer(answer, () -> output.list(Answers.items(answer), columns));
  }
}
