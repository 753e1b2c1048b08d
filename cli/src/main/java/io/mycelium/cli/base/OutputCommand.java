package io.mycelium.cli.base;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import java.util.List;
import picocli.CommandLine.Mixin;

/** A command with {@code --output}. Each method prints a result, and returns the exit code 0. */
public class OutputCommand extends BaseCommand {
  @Mixin public final OutputOptions output = new OutputOptions();

  /** Prints one resource with all its facts. */
  public final int show(JsonNode resource) {
    return print(output.one(resource));
  }

  /** The same for a resource that the command has made. */
  public final int show(Resource resource) {
    return show(json(resource));
  }

  /** Prints the sentence for people, or the resource for programs. */
  public final int done(JsonNode resource, String sentence) {
    return print(output.done(resource, sentence));
  }

  /** The same for a resource that the command has made. */
  public final int done(Resource resource, String sentence) {
    return done(json(resource), sentence);
  }

  /** Prints these columns for people, or the whole resources for programs. */
  public final int list(JsonNode items, List<String> columns) {
    return print(output.list(items, columns));
  }

  /** The same for a list of resources, or of their JSON. */
  public final int list(List<?> items, List<String> columns) {
    return list(json(items), columns);
  }

  /** Prints a report's items in these columns, and then its own facts. */
  public final int report(JsonNode report, List<String> columns) {
    return print(output.report(report, columns));
  }

  private static JsonNode json(Object value) {
    return Json.MAPPER.valueToTree(value);
  }
}
