package io.mycelium.cli.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.TimeConverter;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.AuditApi;
import io.mycelium.fleet.routes.AuditApi.ExposureFacts;
import io.mycelium.fleet.routes.AuditApi.ExposureList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows where libraries were on disk and in memory. */
@Command(
    name = "exposure",
    description =
        "Shows on which nodes, for which tasks and for how long a library was on disk and in memory. Exits with 1 if something is undecided.")
final class AuditExposureCommand extends QueryCommand {
  /** The package URLs of one request; they are in its URL. */
  private static final int BATCH = 25;

  private static final int SHOWN_TASKS = 3;

  @Parameters(
      arity = "0..*",
      paramLabel = "PURL[@RANGE]",
      description =
          "A package URL, with a version or bounds: 'pkg:maven/org.example/library@>=2.0,<2.17.1'.")
  private List<String> typed = new ArrayList<>();

  @Option(
      names = "--osv",
      paramLabel = "FILE",
      description = "Advisories in the JSON format of OSV; can be repeated.")
  private List<Path> files = new ArrayList<>();

  @Option(
      names = "--at",
      paramLabel = "TIME",
      defaultValue = "now",
      description = "Ends the replay at this time (default: now). " + TimeConverter.HELP,
      converter = TimeConverter.class)
  private Instant time = Instant.EPOCH;

  @Override
  public Integer call() {
    List<Advisory> advisories = advisories();
    Instant at = source.covered(time);
    ObjectNode answer = (ObjectNode) source.ask(new AuditQuery.Libraries());
    AuditApi.Libraries known = Records.read(answer, AuditApi.Libraries.class);
    answer.remove(List.of("purls", "searchable"));
    List<Resource> unknown = Advisory.unsearched(advisories, known);
    answer.set("unknown", Json.MAPPER.valueToTree(unknown));
    Findings found = Findings.of(advisories, known.purls());
    Verdict ofUnknown = unknown.isEmpty() ? Verdict.CLEAR : Verdict.NO_SBOM;
    answer.put("verdict", found.verdict().or(ofUnknown).word());
    ArrayNode undecided = answer.putArray("undecided");
    found.listUndecided(undecided);
    boolean isDecided = undecided.isEmpty() && unknown.isEmpty();
    answer.put("time", at.toString()).set("libraries", Json.MAPPER.valueToTree(found.purls()));
    answer.putArray("bundles");
    answer.putArray("items");
    found.purls().stream()
        .gather(Gatherers.windowFixed(BATCH))
        .forEach(batch -> merge(answer, source.ask(new AuditQuery.Exposure(batch, at))));
    for (JsonNode row : Answers.items(answer)) {
      ExposureFacts stay = Answers.facts(row, ExposureFacts.class);
      isDecided &= !stay.incomplete();
      Findings own = found.about(stay.libraries());
      ObjectNode facts = Answers.editable(row).put("verdict", own.verdict().word());
      own.advisories().forEach(facts.putArray("advisories")::add);
    }
    answer(answer, () -> text(answer, found.purls(), undecided, unknown));
    return ExitCodes.of(isDecided);
  }

  private List<Advisory> advisories() {
    if (typed.isEmpty() && files.isEmpty()) {
      throw usage("name a library by its package URL, or advisories with --osv FILE");
    }
    List<Advisory> all =
        new ArrayList<>(checked(() -> typed.stream().map(Advisory::typed).toList()));
    for (Path file : files) {
      try {
        all.addAll(Advisory.ofOsv(TextFile.lenient(Files.readAllBytes(file))));
      } catch (JsonProcessingException e) {
        throw new RefusedException("%s is not JSON: %s".formatted(file, e.getOriginalMessage()), e);
      } catch (IOException e) {
        throw new RefusedException(
            "%s can't be read as OSV: %s".formatted(file, RefusedException.reason(e)), e);
      }
    }
    return all;
  }

  private static void merge(ObjectNode answer, JsonNode part) {
    for (String list : List.of("bundles", "items", "notes")) {
      Set<JsonNode> all = new LinkedHashSet<>();
      Stream.of(answer, part).forEach(each -> each.path(list).forEach(all::add));
      answer.putArray(list).addAll(all);
    }
  }

  private String text(
      JsonNode answer, List<String> libraries, JsonNode undecided, List<Resource> unknown) {
    ArrayNode rows = answer.withArrayProperty("items").deepCopy();
    for (JsonNode row : rows) {
      ExposureFacts stay = Answers.facts(row, ExposureFacts.class);
      List<String> tasks = stay.tasks();
      Answers.editable(row)
          .put(
              "tasks",
              String.join(", ", tasks.subList(0, Math.min(SHOWN_TASKS, tasks.size())))
                  + (tasks.size() > SHOWN_TASKS ? " and more; see -o json" : "")
                  + (stay.incomplete() ? " (incomplete)" : ""));
    }
    List<String> columns =
        new ArrayList<>(
            List.of("node", "bundle", "place", "from", "to", "end", "attempts", "tasks"));
    if (!files.isEmpty()) {
      columns.add(2, "advisories");
    }
    if (!undecided.isEmpty()) {
      columns.add(2, "verdict");
    }
    List<String> parts = new ArrayList<>();
    parts.add(
        libraries.isEmpty()
            ? "No SBOM lists such a library"
                + (undecided.isEmpty() && unknown.isEmpty() ? "." : ", but that is no all-clear.")
            : TerminalText.block(
                "Libraries: %s\nBundles: %s"
                    .formatted(
                        String.join(", ", libraries),
                        String.join(", ", Records.read(answer, ExposureList.class).bundles())),
                0));
    if (!libraries.isEmpty()) {
      parts.add(rows.isEmpty() ? "No node has had these bundles." : output.list(rows, columns));
    }
    if (!undecided.isEmpty()) {
      parts.add(
          "Undecided, so check these yourself:\n"
              + output.list(undecided, List.of("library", "advisory", "reason")));
    }
    if (!unknown.isEmpty()) {
      parts.add(
          "Undecided, since these bundles may have it too:\n"
              + output.list(Json.MAPPER.valueToTree(unknown), List.of("bundle", "reason")));
    }
    return String.join("\n\n", parts);
  }
}
