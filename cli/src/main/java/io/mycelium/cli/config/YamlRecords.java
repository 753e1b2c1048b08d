package io.mycelium.cli.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.mycelium.cli.bundle.YamlField;
import io.mycelium.distribution.bundle.WrittenJson;
import io.mycelium.distribution.extension.BundledExtensions;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Counts;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.operator.Repeats;
import io.mycelium.fleet.routes.FleetFileApi;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;

/** Reads YAML as the JSON of API records, and writes it. A field's type decides what is a text. */
final class YamlRecords {
  private static final int MAX_DEPTH = 24;
  private static final String INTEGER = "[-+]?\\d+";
  private static final Map<Tag, String> TAGS =
      Map.of(Tag.INT, "!!int", Tag.FLOAT, "!!float", Tag.NULL, "!!null");
  private static final Pattern LITERAL =
      Pattern.compile("true|false|null|-?(0|[1-9]\\d{0,900})(\\.(0|\\d{0,20}[1-9]))?");

  private final Set<Warning> warnings = new LinkedHashSet<>();
  private final Class<?> documentType;
  private final Counts top;
  private long characters;

  private record Warning(String message, String located) {}

  /** A reader of documents of this type, whose limits hold for all of them together. */
  YamlRecords(Class<?> type) {
    this.documentType = type;
    this.top = Counts.of(type);
  }

  /** The warnings about the values of inputs that stay strings. */
  List<String> warnings() {
    return Repeats.once(warnings, Warning::message, Warning::located);
  }

  /** The JSON of a document; refuses unknown, missing and mistyped fields with their lines. */
  JsonNode read(YamlField document) {
    return value(document, documentType, top, 0);
  }

  private JsonNode value(YamlField field, Type type, Counts counts, int depth) {
    // Aliases can make a small file endless, so the values are counted again.
    characters += field.value() instanceof ScalarNode text ? text.getValue().length() : 0;
    if (depth > MAX_DEPTH) {
      throw field.refusal(
          "the limit is %d levels; give a deep input as a string".formatted(MAX_DEPTH));
    }
    if (characters > FleetFileApi.MAX_BYTES) {
      throw field.refusal(
          "the values up to here have more than %d characters, which is the limit; apply them in parts, without --prune"
              .formatted(FleetFileApi.MAX_BYTES));
    }
    Class<?> raw = raw(type);
    boolean free = raw == JsonNode.class;
    if (raw == Map.class || (free && field.value() instanceof MappingNode)) {
      ObjectNode map = Json.MAPPER.createObjectNode();
      entries(field)
          .forEach(
              (key, each) -> map.set(key, element(each, type, counted(each, key, counts), depth)));
      return map;
    }
    if (raw == List.class || (free && field.value() instanceof SequenceNode)) {
      return Json.MAPPER
          .createArrayNode()
          .addAll(
              field.items("[a, b]").stream()
                  .map(each -> element(each, type, counted(each, "", counts), depth))
                  .toList());
    }
    return raw.isRecord() ? record(field, raw, counts, depth) : scalar(field, raw);
  }

  private static Counts counted(YamlField entry, String key, Counts counts) {
    return entry.checked(() -> counts.add(key));
  }

  /** A value inside a map or list. Only inside free JSON does the spelling decide its type. */
  private JsonNode element(YamlField field, Type container, Counts counts, int depth) {
    JsonNode json = value(field, item(container), counts, depth + 1);
    if (raw(container) == JsonNode.class
        && json.isTextual()
        && !field.value().getTag().equals(Tag.STR)) {
      String text = field.text();
      typedSpelling(text)
          .map(
              typed ->
                  "%s stays a string; write %s, or '%s' for a string".formatted(text, typed, text))
          .ifPresent(message -> warnings.add(new Warning(message, field.located(message))));
    }
    return json;
  }

  private static Optional<String> typedSpelling(String text) {
    if (text.matches("(?i)true|false|null")) {
      return Optional.of(text.toLowerCase(Locale.ROOT) + " for that JSON value");
    }
    return WrittenJson.number(text)
        .map(
            number ->
                "%s %s for a number"
                    .formatted(number.matches(INTEGER) ? "!!int" : "!!float", text));
  }

  /** The entries of a map, which has none if nothing follows its name. */
  static Map<String, YamlField> entries(YamlField field) {
    return field.isNull() ? Map.of() : field.fields();
  }

  private JsonNode record(YamlField field, Class<?> type, Counts counts, int depth) {
    List<Records.Member> members = Records.members(type);
    Map<String, YamlField> given =
        field.fields(members.stream().map(Records.Member::name).toList());
    ObjectNode json = Json.MAPPER.createObjectNode();
    for (Records.Member member : members) {
      YamlField each =
          member.field().required() ? field.required(member.name()) : given.get(member.name());
      if (each != null) {
        json.set(
            member.name(),
            value(
                each,
                member.component().getGenericType(),
                counted(each, member.name(), counts),
                depth + 1));
      }
    }
    YamlField component = given.get("component");
    YamlField input = given.get("input");
    if (component != null
        && input != null
        && BundledExtensions.readsYaml(component.text())
        && hasTags(input)) {
      json.put("input", withTags(input));
    }
    return json;
  }

  private static boolean hasTags(YamlField field) {
    return switch (field.value()) {
      case MappingNode _ -> entries(field).values().stream().anyMatch(YamlRecords::hasTags);
      case SequenceNode _ -> field.items("[a, b]").stream().anyMatch(YamlRecords::hasTags);
      default -> TAGS.containsKey(field.value().getTag());
    };
  }

  /** YAML that differs from the field's JSON only in the values that name their type. */
  private static String withTags(YamlField field) {
    String tag = TAGS.get(field.value().getTag());
    return switch (field.value()) {
      case MappingNode _ ->
          entries(field).entrySet().stream()
              .map(entry -> Json.write(entry.getKey()) + ": " + withTags(entry.getValue()))
              .collect(Collectors.joining(", ", "{", "}"));
      case SequenceNode _ ->
          field.items("[a, b]").stream()
              .map(YamlRecords::withTags)
              .collect(Collectors.joining(", ", "[", "]"));
      default ->
          tag == null
              ? Json.write(freeScalar(field))
              : tag + " " + (field.isNull() ? "null" : field.text());
    };
  }

  private static JsonNode scalar(YamlField field, Class<?> type) {
    String text = field.text();
    return switch (type.getSimpleName()) {
      case "int", "long" ->
          Json.literal(
              matching(
                  field,
                  type == int.class ? "0|[1-9]\\d{0,8}" : "0|[1-9]\\d{0,17}",
                  "a whole number like 8, without leading zeros"));
      case "boolean", "Boolean" -> Json.literal(matching(field, "true|false", "true or false"));
      case "byte[]" -> new BinaryNode(field.as(Base64.getDecoder()::decode));
      case "JsonNode" -> freeScalar(field);
      default -> new TextNode(text);
    };
  }

  private static JsonNode freeScalar(YamlField field) {
    String text = field.text();
    Tag tag = field.value().getTag();
    if (tag.equals(Tag.INT) || tag.equals(Tag.FLOAT)) {
      return WrittenJson.number(
              tag.equals(Tag.INT) ? matching(field, INTEGER, "a whole number") : text)
          .map(Json::literal)
          .orElseThrow(
              () -> field.refusal("'%s' is not a number like 0.20 or 5e-8".formatted(text)));
    }
    return !tag.equals(Tag.STR)
            && LITERAL.matcher(text).matches()
            && Json.write(Json.literal(text)).equals(text)
        ? Json.literal(text)
        : new TextNode(text);
  }

  private static String matching(YamlField field, String pattern, String expected) {
    if (!field.text().matches(pattern)) {
      throw field.refusal("'%.80s' is not %s".formatted(field.text(), expected));
    }
    return field.text();
  }

  /** The record as YAML. The records inside it lose the fields that have their defaults. */
  static String write(ApiRecord record) {
    JsonNode json = Json.literal(Json.write(record));
    Records.members(record.getClass())
        .forEach(
            member -> dropDefaults(json.path(member.name()), member.component().getGenericType()));
    DumperOptions options = new DumperOptions();
    options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
    options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
    options.setSplitLines(false);
    Representer quoting =
        new Representer(options) {
          @Override
          protected Node representScalar(
              Tag tag, String text, DumperOptions.@Nullable ScalarStyle style) {
            if (tag.equals(Tag.STR) && typedSpelling(text).isPresent()) {
              return super.representScalar(tag, text, DumperOptions.ScalarStyle.SINGLE_QUOTED);
            }
            // The escapes that a terminal's writer adds mean the same only within double quotes.
            return super.representScalar(
                tag,
                text,
                text.matches("[ -~]*") ? style : DumperOptions.ScalarStyle.DOUBLE_QUOTED);
          }
        };
    return new Yaml(quoting, options).dump(Json.MAPPER.convertValue(json, Object.class));
  }

  private static void dropDefaults(JsonNode json, Type type) {
    if (type instanceof ParameterizedType) {
      json.forEach(each -> dropDefaults(each, item(type)));
    } else if (raw(type).isRecord() && json instanceof ObjectNode fields) {
      for (Records.Member member : Records.members(raw(type))) {
        String text = Json.write(fields.path(member.name()));
        String orElse = member.field().orElse();
        if (orElse.isEmpty()
            ? member.component().getType() != JsonNode.class
                && Set.of("\"\"", "[]", "{}").contains(text)
            : text.equals(orElse)) {
          fields.remove(member.name());
        }
      }
    }
  }

  private static Class<?> raw(Type type) {
    return (Class<?>) (type instanceof ParameterizedType of ? of.getRawType() : type);
  }

  private static Type item(Type type) {
    return type instanceof ParameterizedType of
        ? List.of(of.getActualTypeArguments()).getLast()
        : type;
  }
}
