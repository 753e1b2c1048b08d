package io.mycelium.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Records;
import java.util.stream.Stream;

/**
 * Reads records from an answer that is kept as JSON, so that {@code -o json} can print the fields
 * of later versions too. A text, list or map that an older node lacks is empty, also if its
 * component is nullable; see {@link Records#read}.
 */
public final class Answers {
  private Answers() {}

  /** The name of a resource. */
  public static String name(JsonNode resource) {
    return resource.path("name").asText();
  }

  /** The facts of a resource or a report, or one part of them. */
  public static <T extends ApiRecord> T facts(JsonNode resource, Class<T> type) {
    return Records.read(resource.path("facts"), type);
  }

  /** The resources of a list, a page or a report. */
  public static JsonNode items(JsonNode list) {
    return list.path("items");
  }

  /** The facts of each of these resources. */
  public static <T extends ApiRecord> Stream<T> each(JsonNode items, Class<T> type) {
    return items.valueStream().map(item -> facts(item, type));
  }

  /** The cursor of the page after this one; empty after the last. */
  public static String next(JsonNode page) {
    return page.path("next").asText("");
  }

  /** The facts of a resource, for a command that adds its own before it prints them. */
  public static ObjectNode editable(JsonNode resource) {
    return resource.withObjectProperty("facts");
  }
}
