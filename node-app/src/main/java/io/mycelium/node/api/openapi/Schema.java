package io.mycelium.node.api.openapi;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * An immutable JSON schema. Its methods take several field names in one text, separated by spaces.
 *
 * @param name its name among the document's components; empty if it is written in place
 * @param keywords its keywords but {@code properties}; a value may be another schema
 */
public record Schema(String name, Map<String, Object> keywords, Map<String, Schema> properties) {
  public static final Schema ANY = new Schema("", Map.of(), Map.of());
  public static final Schema TEXT = ANY.and("type", "string");
  public static final Schema INTEGER = ANY.and("type", "integer").and("format", "int64");
  public static final Schema NUMBER = ANY.and("type", "number").and("format", "double");
  public static final Schema BOOLEAN = ANY.and("type", "boolean");
  public static final Schema OBJECT = ANY.and("type", "object");
  public static final Schema TIME = TEXT.and("format", "date-time");
  public static final Schema BASE64 = TEXT.and("contentEncoding", "base64");
  public static final Schema BINARY = TEXT.and("format", "binary");
  public static final Schema TEXTS = listOf(TEXT);

  /** A request body, which refuses unknown fields. */
  public static final Schema BODY = OBJECT.and("additionalProperties", false);

  /** Keeps the order of both maps. */
  public Schema {
    keywords = Collections.unmodifiableMap(new LinkedHashMap<>(keywords));
    properties = Collections.unmodifiableMap(new LinkedHashMap<>(properties));
  }

  public static Schema listOf(Schema item) {
    return ANY.and("type", "array").and("items", item);
  }

  public static Schema mapOf(Schema value) {
    return OBJECT.and("additionalProperties", value);
  }

  public static Schema anyOf(List<Schema> choices) {
    return ANY.and("anyOf", choices);
  }

  /** The constants as facts show them: in lower case, with hyphens. */
  public static Schema words(Enum<?>[] constants) {
    return TEXT.and("enum", Stream.of(constants).map(Schema::word).toList());
  }

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** A resource with these facts. */
  public static Schema resource(String name, Schema facts) {
    return OBJECT
        .with("name", TEXT)
        .with("facts", facts.named(name + "Facts"))
        .required("name facts")
        .named(name);
  }

  /** An answer that lists resources. */
  public static Schema list(Schema resource) {
    return OBJECT
        .with("items", listOf(resource))
        .with("next", TEXT.described("The cursor of the following page, if there is one"))
        .required("items")
        .named(resource.name + "List");
  }

  /** An answer that lists resources, with facts about all of them. */
  public static Schema report(String name, Schema facts, Schema resource) {
    return list(resource).with("facts", facts).required("facts items").named(name);
  }

  /** A page of resources that can be followed. */
  static Schema feed(Schema resource) {
    return OBJECT
        .with("items", listOf(resource))
        .with("next", INTEGER.described("The index to continue after"))
        .with("ended", BOOLEAN)
        .required("items next ended")
        .named(resource.name + "Page");
  }

  /** The schema of what the API's mapper writes for a record. */
  public static Schema of(Type type) {
    return switch (type) {
      case ParameterizedType list when list.getRawType().equals(List.class) ->
          listOf(of(list.getActualTypeArguments()[0]));
      case ParameterizedType map when map.getRawType().equals(Map.class) ->
          mapOf(of(map.getActualTypeArguments()[1]));
      case Class<?> fields when fields.isRecord() -> ofRecord(fields);
      case Class<?> constants when constants.isEnum() ->
          TEXT.and("enum", Stream.of(constants.getEnumConstants()).map(Object::toString).toList());
      default ->
          switch (type.getTypeName()) {
            case "java.lang.String" -> TEXT;
            case "int", "long", "java.lang.Integer", "java.lang.Long" -> INTEGER;
            case "double" -> NUMBER;
            case "boolean" -> BOOLEAN;
            case "byte[]" -> BASE64;
            default -> throw new IllegalArgumentException("there is no schema for " + type);
          };
    };
  }

  private static Schema ofRecord(Class<?> type) {
    Schema schema = OBJECT;
    List<String> required = new ArrayList<>();
    for (RecordComponent field : type.getRecordComponents()) {
      schema = schema.with(field.getName(), of(field.getGenericType()));
      if (!field.getAccessor().isAnnotationPresent(JsonInclude.class)) {
        required.add(field.getName());
      }
    }
    return schema.and("required", required).named(type.getSimpleName());
  }

  public Schema named(String newName) {
    return new Schema(newName, keywords, properties);
  }

  /** An unnamed copy with one more keyword. */
  public Schema and(String keyword, Object value) {
    Map<String, Object> more = new LinkedHashMap<>(keywords);
    more.put(keyword, value);
    return new Schema("", more, properties);
  }

  /** An unnamed copy with more fields of one type. */
  public Schema with(String names, Schema type) {
    Map<String, Schema> more = new LinkedHashMap<>(properties);
    List.of(names.split(" ")).forEach(field -> more.put(field, type));
    return new Schema("", keywords, more);
  }

  public Schema required(String names) {
    return and("required", List.of(names.split(" ")));
  }

  public Schema described(String description) {
    return and("description", description);
  }

  public Schema withDefault(Object value) {
    return and("default", value);
  }

  public Schema between(long minimum, long maximum) {
    return and("minimum", minimum).and("maximum", maximum);
  }

  /** The schema as JSON values. Named schemas become references, and go into {@code components}. */
  Map<String, Object> write(Map<String, Object> components) {
    Map<String, Object> json = new LinkedHashMap<>();
    keywords.forEach((keyword, value) -> json.put(keyword, write(value, components)));
    if (!properties.isEmpty()) {
      Map<String, Object> fields = new LinkedHashMap<>();
      properties.forEach((field, type) -> fields.put(field, type.write(components)));
      json.put("properties", fields);
    }
    if (name.isEmpty()) {
      return json;
    }
    Object known = components.put(name, json);
    if (known != null && !known.equals(json)) {
      throw new IllegalStateException("two different schemas have the name " + name);
    }
    return Map.of("$ref", "#/components/schemas/" + name);
  }

  private static Object write(Object value, Map<String, Object> components) {
    return switch (value) {
      case Schema schema -> schema.write(components);
      case List<?> list -> list.stream().map(item -> write(item, components)).toList();
      default -> value;
    };
  }
}
