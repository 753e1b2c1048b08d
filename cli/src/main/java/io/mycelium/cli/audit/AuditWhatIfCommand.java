package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.TimeConverter;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Replays past use under other limits. */
@Command(
    name = "what-if",
    description = "Counts the downloads, evictions and reloads of past use under other limits.")
final class AuditWhatIfCommand extends QueryCommand {

  @Option(
      names = "--retention",
      paramLabel = "DURATION",
      description = "How long an unused bundle stays on disk, such as 10m (default: as recorded).")
  private String retention = "";

  @Option(
      names = "--memory-limit",
      paramLabel = "SIZE",
      description = "The memory for each node's components, such as 128MiB (default: as recorded).")
  private String memoryLimit = "";

  @Option(
      names = "--idle-grace",
      paramLabel = "DURATION",
      description = "How long an unused component stays loaded (default: as recorded).")
  private String idleGrace = "";

  @Option(
      names = "--at",
      paramLabel = "TIME",
      defaultValue = "now",
      description = "Ends the replay at this time (default: now). " + TimeConverter.HELP,
      converter = TimeConverter.class)
  private Instant time = Instant.EPOCH;

  @Override
  public Integer call() {
    JsonNode answer =
        source.ask(
            checked(
                () ->
                    AuditQuery.WhatIf.parse(
                        retention, memoryLimit, idleGrace, source.covered(time))));
    List<String> columns = List.of("measure", "recorded", "what-if");
    return answer(answer, () -> output.list(Answers.items(answer), columns));
  }
}
