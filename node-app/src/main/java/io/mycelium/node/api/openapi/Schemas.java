package io.mycelium.node.api.openapi;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.mycelium.audit.option.OptionType;
import io.mycelium.audit.option.TaskOption;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.Body;
import io.mycelium.fleet.routes.TaskStatusFacts;
import io.mycelium.fleet.routes.TasksApi.TaskBody;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives JSON schemas from records, and collects the named ones. */
final class Schemas {
  private static final String FACTS = "Facts";

  private static final String OPTION_NAMES =
      TaskOptionTable.all().stream()
          .filter(option -> !option.equals(TaskOptionTable.OFFLINE))
          .map(TaskOption::name)
          .collect(Collectors.joining(", "));

  final Map<String, Object> named = new TreeMap<>();

  /** Names and values in turn. Unlike {@code Map.of}, it has the same order in every JVM. */
  static Map<String, Object> object(Object... fields) {
    Map<String, Object> json = new LinkedHashMap<>();
    for (int i = 0; i < fields.length; i += 2) {
      json.put(fields[i].toString(), fields[i + 1]);
    }
    return json;
  }

  /** An object with these fields; {@code required} has names separated by spaces. */
  static Map<String, Object> with(String required, Object... fields) {
    return object(
        "type", "object", "required", List.of(required.split(" ")), "properties", object(fields));
  }

  /** Adds a schema to the named ones, and returns a reference to it. */
  Map<String, Object> name(String name, Map<String, Object> schema) {
    Object known = named.put(name, schema);
    if (known != null && !known.equals(schema)) {
      throw new IllegalStateException("two different schemas have the name " + name);
    }
    return object("$ref", "#/components/schemas/" + name);
  }

  /** The schema of a request's body; its record refuses unknown fields. */
  Map<String, Object> request(Body<?> body) {
    return ApiRecord.class.isAssignableFrom(body.type()) ? record(body.type(), true) : answer(body);
  }

  Map<String, Object> answer(Body<?> body) {
    return body.type() == byte[].class
        ? object("type", "string", "format", "binary")
        : of(body.type(), body.of());
  }

  /** The schema of a type; {@code of} is as in {@link Body}. */
  Map<String, Object> of(Type type, List<Class<?>> of) {
    if (type instanceof ParameterizedType generic) {
      Map<String, Object> item = of(List.of(generic.getActualTypeArguments()).getLast(), of);
      return generic.getRawType() == List.class ? array(item) : map(item);
    }
    Class<?> raw = (Class<?>) type;
    if (raw.isArray() && raw != byte[].class) {
      return array(of(raw.getComponentType(), of));
    }
    String resource = of.isEmpty() ? "Resource" : of.getLast().getSimpleName().replace(FACTS, "");
    return switch (raw.getSimpleName()) {
      case "String" -> object("type", "string");

      case "int", "long", "Integer", "Long" -> object("type", "integer", "format", "int64");
      case "double", "Double" -> object("type", "number", "format", "double");
      case "boolean", "Boolean" -> object("type", "boolean");
      case "byte[]" -> object("type", "string", "contentEncoding", "base64");
      case "Instant" -> object("type", "string", "format", "date-time");
      case "Times" -> object("type", "string", "format", "mycelium-time");
      case "Object", "JsonNode" -> untyped(of.stream().map(each -> of(each, List.of())).toList());
      case "Resource" ->
          name(
              resource,
              with(
                  "name facts",
                  "name",
                  of(String.class, of),
                  "facts",
                  of.isEmpty()
                      ? name(resource + FACTS, map(object()))
                      : record(of.getLast(), false)));
      case "ListPage" -> name(resource + "List", list(of));
      case "FeedPage" -> name(resource + "Page", feed(of));
      case "Report" ->
          name(
              of.getFirst().getSimpleName().replace(FACTS, ""),
              report(record(of.getFirst(), false), of));
      default ->
          raw.isEnum()
              ? object(
                  "type",
                  "string",
                  "enum",
                  Stream.of(raw.getEnumConstants()).map(Object::toString).toList())
              : record(raw, Records.field(raw).closed());
    };
  }

  /** Any value, an object with values of one type, or one of several types. */
  private static Map<String, Object> untyped(List<Map<String, Object>> types) {
    return types.isEmpty()
        ? object()
        : types.size() == 1 ? map(types.getFirst()) : object("anyOf", types);
  }

  Map<String, Object> list(List<Class<?>> of) {
    return with("items", "items", items(of), "next", cursor());
  }

  Map<String, Object> report(Map<String, Object> facts, List<Class<?>> of) {
    return with("facts items", "items", items(of), "next", cursor(), "facts", facts);
  }

  Map<String, Object> feed(List<Class<?>> of) {
    Map<String, Object> next = of(long.class, of);
    next.put("description", "The index to continue after");
    return with(
        "items next ended", "items", items(of), "next", next, "ended", of(boolean.class, of));
  }

  private Map<String, Object> items(List<Class<?>> of) {
    return array(of(Resource.class, of));
  }

  private static Map<String, Object> cursor() {
    return object(
        "type", "string", "description", "The cursor of the following page, if there is one");
  }

  private static Map<String, Object> array(Map<String, Object> item) {
    return object("type", "array", "items", item);
  }

  private static Map<String, Object> map(Map<String, Object> value) {
    return object("type", "object", "additionalProperties", value);
  }

  /** A record, or a sealed interface with the fields of all its records. */
  private Map<String, Object> record(Class<?> type, boolean closed) {
    Map<String, Object> properties = new LinkedHashMap<>();
    List<String> required = new ArrayList<>();
    for (Class<?> part : type.isSealed() ? type.getPermittedSubclasses() : new Class<?>[] {type}) {
      for (Records.Member member : Records.members(part)) {
        // Of a field that several records have, the annotated one counts.
        if (member.component().isAnnotationPresent(Field.class)
            || !properties.containsKey(member.name())) {
          properties.put(member.name(), field(member.component().getGenericType(), member.field()));
        }
        if (ApiRecord.class.isAssignableFrom(type)
            ? member.field().required()
            : !member.component().getAccessor().isAnnotationPresent(JsonInclude.class)) {
          required.add(member.name());
        }
      }
    }
    if (type == TaskStatusFacts.class) {
      TaskOptionTable.all().stream()
          .filter(TaskOption::isFact)
          .forEach(option -> properties.putIfAbsent(option.name(), fact(option)));
    }
    Map<String, Object> schema =
        object(
            "type",
            "object",
            "required",
            required,
            "additionalProperties",
            !closed,
            "properties",
            properties);
    schema.remove("required", List.of());
    schema.remove("additionalProperties", true);
    String name = Records.field(type).schema();
    return name(name.isEmpty() ? type.getSimpleName() : name, schema);
  }

  private Map<String, Object> fact(TaskOption<?> option) {
    Map<String, Object> value = of(option.type().factType(), List.of());
    Map<String, Object> schema = option.type() instanceof OptionType.Items ? array(value) : value;
    schema.put("description", option.help());
    return schema;
  }

  private Map<String, Object> field(Type type, Field field) {
    Map<String, Object> schema = of(type, List.of(field.of()));
    if (!field.oneOf().isEmpty()) {
      schema.put("enum", List.of(field.oneOf().split(" ")));
    }
    if (!field.orElse().isEmpty()) {
      schema.put("default", Json.literal(field.orElse()));
    }
    if (!field.value().isEmpty()) {
      schema.put("description", field.value().replace(TaskBody.OPTION_NAMES, OPTION_NAMES));
    }
    if (field.max() > 0) {
      schema.putAll(
          switch (String.valueOf(schema.get("type"))) {
            case "string" -> object("maxLength", field.max());
            case "array" -> object("maxItems", field.max());
            case "object" -> object("maxProperties", field.max());
            default -> object("minimum", field.min(), "maximum", field.max());
          });
    }
    return field.schema().isEmpty() ? schema : name(field.schema(), schema);
  }
}
