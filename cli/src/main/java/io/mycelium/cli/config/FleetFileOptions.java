package io.mycelium.cli.config;

import io.mycelium.cli.bundle.YamlField;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.api.Counts;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.client.ConfigClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.Repeats;
import io.mycelium.fleet.routes.FleetFile;
import io.mycelium.fleet.routes.FleetFileApi;
import io.mycelium.fleet.routes.FleetFileApi.FleetChangeFacts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options and the steps that {@code diff} and {@code apply} share. */
final class FleetFileOptions {
  @Option(
      names = {"-f", "--file"},
      required = true,
      paramLabel = "FILE",
      description = "A fleet file in YAML or JSON, or - for standard input; may be repeated.")
  private List<Path> files = new ArrayList<>();

  @Option(
      names = "--prune",
      description = "Removes the entries of all sections that the files lack.")
  private boolean prune;

  boolean prune() {
    return prune;
  }

  FleetDocument read() {
    Counts counts = Counts.of(FleetFile.class);
    return FleetDocument.of(
            files.stream().flatMap(file -> documents(file, counts).stream()).toList())
        .withUrls(System::getenv);
  }

  private static List<YamlField> documents(Path file, Counts counts) {
    boolean isInput = file.toString().equals("-");
    Path shown = isInput ? Path.of("standard input") : file;
    try (InputStream in = isInput ? System.in : Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(FleetFileApi.MAX_BYTES + 1);
      if (bytes.length > FleetFileApi.MAX_BYTES) {
        throw new RefusedException(
            "%s has more than %d bytes, which is the limit; apply it in parts, without --prune"
                .formatted(shown, FleetFileApi.MAX_BYTES));
      }
      List<YamlField> documents = YamlField.documents(shown, TextFile.decode(bytes, shown), counts);
      // The first command of a pipe may have failed, and --prune would then remove everything.
      if (documents.isEmpty()) {
        throw new RefusedException(
            shown + " is empty; 'mycelium export' writes a file to begin with");
      }
      return documents;
    } catch (IOException e) {
      throw Refusals.cannotBe("read", shown, e);
    }
  }

  /** The changes that the document would make; throws all refusals together. */
  List<FleetChangeFacts> checked(FleetDocument document, ConfigClient fleet) {
    List<FleetChangeFacts> changes = fleet.diff(document.file(), prune);
    List<String> refusals =
        Repeats.once(
            changes.stream().filter(change -> change.action().equals("refuse")).toList(),
            change -> change.details().toString(),
            document::refusal);
    if (!refusals.isEmpty()) {
      throw new RefusedException("nothing was changed:\n" + String.join("\n", refusals));
    }
    return changes;
  }

  static long count(List<FleetChangeFacts> changes) {
    return changes.stream().filter(change -> !change.action().equals("keep")).count();
  }

  static String shown(OutputOptions output, List<FleetChangeFacts> changes, String summary) {
    StringBuilder text = new StringBuilder();
    for (FleetChangeFacts change : changes) {
      text.append(
          "%-6s %s: %s\n"
              .formatted(change.action(), change.section(), TerminalText.line(change.entry())));
      change
          .details()
          .forEach(
              detail -> text.append("         ").append(TerminalText.line(detail)).append('\n'));
    }
    return output.done(
        Json.MAPPER.valueToTree(changes),
        text + (count(changes) == 0 ? "no changes" : summary + count(changes)));
  }
}
