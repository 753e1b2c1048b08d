package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.TimeConverter;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.ResourceKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the fleet as it was at a time. */
@Command(
    name = "at",
    description = "Shows nodes, instances, tasks and releases as they were at a time.",
    preprocessor = TimeConverter.Positional.class)
final class AuditAtCommand extends QueryCommand {

  @Parameters(
      index = "0",
      paramLabel = "TIME",
      description = TimeConverter.HELP,
      converter = TimeConverter.class)
  private Instant time = Instant.EPOCH;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "KIND",
      description = "One of: nodes, instances, tasks, releases (default: all).")
  private String kind = "";

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "NAME",
      description = "Shows the details of the resource with this name or unique prefix.")
  private String name = "";

  @Option(
      names = "--open",
      description =
          "Lists only open tasks, loaded instances, nodes that are not lost and usable releases.")
  private boolean open;

  @Override
  public Integer call() {
    List<ResourceKind> kinds = checked(() -> AuditQuery.kinds(kind));
    ResourceKind first = kinds.getFirst();
    String id = name.isEmpty() ? name : source.names().inResource(first, name);
    JsonNode answer = source.ask(new AuditQuery.At(source.covered(time), kinds, id, open));
    for (JsonNode node : answer.path(ResourceKind.NODES.path())) {
      String known = source.names().nameOfId().getOrDefault(Answers.name(node), "");
      Answers.editable(node).put("name", known);
    }
    String shown;
    if (!name.isEmpty()) {
      shown = output.one(answer.path(first.path()).path(0));
    } else if (kinds.size() > 1 && output.isForPrograms()) {
      shown = output.one(answer);
    } else {
      shown = kinds.stream().map(each -> list(answer, each)).collect(Collectors.joining("\n\n"));
    }
    Remarks remarks = Records.read(answer, Remarks.class);
    // A bare list has no place for the mark of an unproven answer.
    return remarks.isProven() ? printWithNotes(shown, remarks) : answer(answer, () -> shown);
  }

  private String list(JsonNode answer, ResourceKind of) {
    JsonNode items = answer.path(of.path());
    List<String> columns = new ArrayList<>(of.columns());
    if (of == ResourceKind.NODES) {

      columns.remove("address");
      columns.addFirst("name");
    } else if (of == ResourceKind.TASKS) {
      columns =
          List.of("task component version signer principal state attempt node reason".split(" "));
    }
    return output.list(items, columns);
  }
}
