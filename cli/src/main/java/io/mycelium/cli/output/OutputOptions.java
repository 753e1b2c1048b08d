package io.mycelium.cli.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.RefusedException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code --output} option, and the rendering of results in the chosen format. */
public final class OutputOptions {
  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "One of: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).",
      defaultValue = "table")
  private Format format = Format.TABLE;

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  /** The formats. */
  enum Format {
    /** For people. */
    TABLE,
    /** For programs. */
    JSON,
    /** For both. */
    YAML
  }

  /** Whether the format is machine-readable: JSON or YAML. */
  public boolean isForPrograms() {
    return format != Format.TABLE;
  }

  /** A formatter of values that uses the node names of the command's fleet. */
  public Display display() {
    return Display.of(command);
  }

  /** Resources as a table of these columns, or all of them in JSON or YAML. */
  public String list(JsonNode items, List<String> columns) {
    return switch (format) {
      case TABLE -> Table.of(columns, items.valueStream().toList(), display());
      case JSON, YAML -> structured(items);
    };
  }

  /** A report as a table followed by its overall facts, or both in JSON or YAML. */
  public String report(JsonNode report, List<String> columns) {
    return switch (format) {
      case TABLE ->
          list(report.path("items"), columns)
              + "\n\n"
              + Table.facts(report.path("facts"), display(), false);
      case JSON, YAML -> structured(report);
    };
  }

  /** One resource with all its facts. */
  public String one(JsonNode resource) {
    return one(resource, false);
  }

  /** One resource with all its facts; with {@code trace}, a failed task shows its stack trace. */
  public String one(JsonNode resource, boolean trace) {
    return switch (format) {
      case TABLE -> Table.facts(resource.path("facts"), display(), trace);
      case JSON, YAML -> structured(resource);
    };
  }

  /** The result of a command: the sentence in table format, the resource in JSON or YAML. */
  public String done(JsonNode resource, String sentence) {
    return switch (format) {
      case TABLE -> TerminalText.block(sentence, 0);
      case JSON, YAML -> structured(resource);
    };
  }

  /** One item of a stream: a line of text, a line of JSON, or a YAML document. */
  public String each(JsonNode resource, Function<JsonNode, String> line) {
    return switch (format) {
      case TABLE -> TerminalText.block(line.apply(resource), 2);
      case JSON -> Json.write(resource);
      case YAML -> structured(resource);
    };
  }

  private String structured(JsonNode value) {
    try {
      return format == Format.JSON
          ? Json.MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(value)
          : new YAMLMapper().writeValueAsString(value).stripTrailing();
    } catch (JsonProcessingException e) {
      throw new RefusedException("the answer can't be shown: " + e.getOriginalMessage(), e);
    }
  }
}
