package io.mycelium.testbed.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares JSON with a schema of an OpenAPI document. Unlike a validator, it faults extra fields.
 */
record SchemaCheck(JsonNode document) {
  List<String> faults(String at, JsonNode value, JsonNode schema) {
    if (schema.has("$ref")) {
      return faults(at, value, document.at(schema.get("$ref").asText().substring(1)));
    }
    if (!hasType(value, schema)) {
      return List.of("%s is %s, not %s".formatted(at, value, schema));
    }
    List<String> faults = new ArrayList<>();
    for (JsonNode required : schema.path("required")) {
      if (!value.has(required.asText())) {
        faults.add("%s lacks %s".formatted(at, required));
      }
    }
    if (schema.has("items")) {
      value.forEach(item -> faults.addAll(faults(at + "[]", item, schema.get("items"))));
    }
    if (schema.has("properties") || schema.has("additionalProperties")) {
      value.forEachEntry(
          (name, field) -> {
            JsonNode declared = schema.path("properties").path(name);
            JsonNode type = declared.isObject() ? declared : schema.path("additionalProperties");
            faults.addAll(
                type.isObject()
                    ? faults(at + "." + name, field, type)
                    : List.of("%s.%s is not declared: %s".formatted(at, name, field)));
          });
    }
    return faults;
  }

  private boolean hasType(JsonNode value, JsonNode schema) {
    if (schema.has("anyOf")) {
      return schema.get("anyOf").valueStream().anyMatch(each -> faults("", value, each).isEmpty());
    }
    if (schema.has("enum")) {
      return schema.get("enum").valueStream().anyMatch(value::equals);
    }
    if (schema.path("format").asText().equals("date-time")) {
      return value.asText().matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d+)?Z");
    }
    return switch (schema.path("type").asText()) {
      case "string" -> value.isTextual();
      case "integer" -> value.isIntegralNumber();
      case "number" -> value.isNumber();
      case "boolean" -> value.isBoolean();
      case "array" -> value.isArray();
      case "object" -> value.isObject();
      default -> true;
    };
  }
}
