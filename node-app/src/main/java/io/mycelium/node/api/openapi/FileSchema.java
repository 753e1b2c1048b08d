package io.mycelium.node.api.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Json;
import java.util.List;
import java.util.Map;

/** Makes the JSON schema of a YAML file that is read into a record. */
public final class FileSchema {
  private FileSchema() {}

  /** A schema that needs no other document. */
  public static JsonNode of(Class<? extends ApiRecord> type) {
    Schemas schemas = new Schemas();
    Map<String, Object> root =
        Schemas.object(
            "$schema",
            "http://json-schema.org/draft-07/schema#",
            "allOf",
            List.of(schemas.of(type, List.of())),
            "definitions",
            schemas.named);
    // An editor takes 2 and true for a number and a flag, where the file's reader takes texts.
    return Json.literal(
        Json.write(root)
            .replace("#/components/schemas/", "#/definitions/")
            .replace("\"type\":\"string\"", "\"type\":[\"string\",\"number\",\"boolean\"]"));
  }
}
