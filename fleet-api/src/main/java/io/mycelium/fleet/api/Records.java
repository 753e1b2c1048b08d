package io.mycelium.fleet.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts records of the API to and from JSON. */
public final class Records {
  private static final Set<Class<?>> HAVE_EMPTY = Set.of(String.class, List.class, Map.class);

  private static final ClassValue<List<Member>> MEMBERS =
      new ClassValue<>() {
        @Override
        protected List<Member> computeValue(Class<?> type) {
          return Stream.of(type.getRecordComponents()).map(Records::member).toList();
        }
      };

  /** A component of a record, with its name in JSON and its annotation or the defaults. */
  public record Member(String name, RecordComponent component, Field field) {}

  @Field
  private record Defaults() {}

  private Records() {}

  /** The components of a record, in their order. */
  public static List<Member> members(Class<?> type) {
    return MEMBERS.get(type);
  }

  /** The annotation of an element, or the defaults. */
  public static Field field(AnnotatedElement element) {
    return (element.isAnnotationPresent(Field.class) ? element : Defaults.class)
        .getAnnotation(Field.class);
  }

  private static Member member(RecordComponent component) {
    Field field = field(component);
    String name =
        ApiRecord.class.isAssignableFrom(component.getDeclaringRecord())
            ? component.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT)
            : component.getName();
    return new Member(field.name().isEmpty() ? name : field.name(), component, field);
  }

  static Map<String, Object> fields(ApiRecord record) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (Member member : members(record.getClass())) {
      try {
        Object value = member.component().getAccessor().invoke(record);
        if (value != null && !isUnset(member, value)) {
          fields.put(member.name(), plain(value));
        }
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(record.getClass() + " is not public", e);
      }
    }
    return fields;
  }

  /** A missing number is read as 0, so a 0 that the field does not allow is written as missing. */
  private static boolean isUnset(Member member, Object value) {
    if (member.field().omitEmpty()) {
      return value.equals(List.of());
    }
    return value.equals(0)
        && member.component().getType().isPrimitive()
        && member.field().min() > 0
        && !member.field().required()
        && member.field().orElse().isEmpty();
  }

  private static Object plain(Object value) {
    return switch (value) {
      case ApiRecord record -> fields(record);
      case Instant time -> time.toString();
      case byte[] bytes -> Base64.getEncoder().encodeToString(bytes);
      case JsonNode json when json.isContainerNode() ->
          Json.MAPPER.convertValue(json, Object.class);
      case List<?> items -> items.stream().map(Records::plain).toList();
      case Map<?, ?> map -> {
        Map<Object, Object> entries = new LinkedHashMap<>();
        map.forEach((key, entry) -> entries.put(key, plain(entry)));
        yield entries;
      }
      default -> value;
    };
  }

  /**
   * Reads a record of an answer, and ignores unknown fields. Missing texts, lists and maps are
   * empty, missing primitives zero, and other missing fields null.
   */
  public static <T> T read(JsonNode json, Class<T> type) {
    return record(type, json, false);
  }

  /** Reads a record of a request likewise, but refuses unknown fields and wrong types. */
  public static <T> T readStrictly(JsonNode json, Class<T> type) {
    return record(type, json, true);
  }

  private static <T> T record(Class<T> type, JsonNode json, boolean strict) {
    List<Member> members = members(type);
    List<String> names = members.stream().map(Member::name).toList();
    for (Map.Entry<String, JsonNode> given : json.properties()) {
      if (strict && !names.contains(given.getKey())) {
        throw new ApiException(
            ApiError.INVALID,
            "the request has the unknown field '%.200s'; possible are %s"
                .formatted(given.getKey(), String.join(", ", names)));
      }
    }
    Class<?>[] types =
        members.stream().map(is -> is.component().getType()).toArray(Class<?>[]::new);
    List<@Nullable Object> values = new ArrayList<>();
    members.forEach(member -> values.add(component(member, json, strict)));
    try {
      return type.getConstructor(types).newInstance(values.toArray());
    } catch (InvocationTargetException e) {
      throw new IllegalArgumentException(e.getTargetException().getMessage(), e);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(type + " is not public", e);
    }
  }

  private static @Nullable Object component(Member member, JsonNode record, boolean strict) {
    JsonNode json = record.path(member.name());
    if (json.isMissingNode() || json.isNull()) {
      Class<?> type = member.component().getType();
      if (!type.isPrimitive() && !HAVE_EMPTY.contains(type) && member.field().orElse().isEmpty()) {
        return null;
      }
      json = Json.literal(member.field().orElse());
    }
    return value(member.component().getGenericType(), json, member.name(), strict);
  }

  private static Object value(Type type, JsonNode json, String name, boolean strict) {
    Class<?> raw = (Class<?>) (type instanceof ParameterizedType of ? of.getRawType() : type);
    String expected = strict && !json.isMissingNode() ? expected(raw, json) : "";
    if (!expected.isEmpty()) {
      throw new ApiException(
          ApiError.INVALID, "field '%s' is not %s: %.200s".formatted(name, expected, json));
    }
    Type item =
        type instanceof ParameterizedType of
            ? List.of(of.getActualTypeArguments()).getLast()
            : type;
    return switch (raw.getSimpleName()) {
      case "String" -> json.asText();
      case "int", "Integer" -> json.asInt();
      case "long", "Long" -> json.asLong();
      case "double", "Double" -> json.asDouble();
      case "boolean", "Boolean" -> json.asBoolean();
      case "Instant" -> Instant.parse(json.asText());
      case "byte[]" -> bytes(json, name);
      case "JsonNode" -> json;
      case "Object" -> json.isNull() ? "" : Json.MAPPER.convertValue(json, Object.class);
      case "List" -> json.valueStream().map(each -> value(item, each, name, strict)).toList();
      case "Map" -> {
        Map<String, Object> entries = new LinkedHashMap<>();
        json.forEachEntry((key, entry) -> entries.put(key, value(item, entry, name, strict)));
        yield entries;
      }
      default -> raw.isEnum() ? Json.MAPPER.convertValue(json, raw) : record(raw, json, strict);
    };
  }

  /** The kind of value that a type needs; empty if the value is of that kind. */
  private static String expected(Class<?> type, JsonNode json) {
    return switch (type.getSimpleName()) {
      case "String" -> json.isTextual() ? "" : "text";
      case "int", "Integer" ->
          json.asText().matches("-?[0-9]{1,9}(\\.0+)?") ? "" : "an integer of up to 9 digits";
      case "long", "Long" ->
          json.asText().matches("-?[0-9]{1,18}(\\.0+)?") ? "" : "an integer of up to 18 digits";
      case "double", "Double" -> json.isNumber() ? "" : "a number";
      case "boolean", "Boolean" -> json.asText().matches("true|false") ? "" : "true or false";
      case "List" -> json.isArray() ? "" : "a list";
      case "Map" -> json.isObject() ? "" : "an object";
      default -> !type.isRecord() || json.isObject() ? "" : "an object";
    };
  }

  private static byte[] bytes(JsonNode json, String name) {
    try {
      return new TextNode(json.isTextual() ? json.asText() : "?").binaryValue();
    } catch (IOException e) {
      throw new ApiException(ApiError.INVALID, "field '%s' is not base64 text".formatted(name));
    }
  }
}
