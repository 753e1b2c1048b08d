package io.mycelium.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.operator.Durations;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Turns values into text for people: node names for ids, readable durations, and ages.
 *
 * @param names asked only when a text holds an id
 * @param now the time up to which ages are counted
 */
public record Display(NameSource names, Instant now) {
  /** Facts whose text is a user's, and so is never reworded. */
  private static final Set<String> VERBATIM =
      Set.of(
          "input",
          "result",
          "line",
          "operation",
          "task",
          "key",
          "value",
          "file",
          "name",
          "ca-digest");

  private static final Pattern FRAME =
      Pattern.compile("\\R[ \\t]+(at \\S+\\(.*|\\.\\.\\. \\d+ more)");

  private static final Pattern INSTANT = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z");

  /** Knows no names, and counts ages to the present. */
  public static Display withoutNames() {
    return new Display(() -> NodeNames.NONE, InstantSource.system().instant());
  }

  /** Knows the names of the first {@link NameSource} among a command's mixins. */
  public static Display of(@Nullable CommandSpec command) {
    return Optional.ofNullable(command).stream()
        .flatMap(Display::mixins)
        .map(CommandSpec::userObject)
        .filter(NameSource.class::isInstance)
        .findFirst()
        .map(names -> new Display((NameSource) names, InstantSource.system().instant()))
        .orElseGet(Display::withoutNames);
  }

  private static Stream<CommandSpec> mixins(CommandSpec spec) {
    return spec.mixins().values().stream()
        .flatMap(mixin -> Stream.concat(Stream.of(mixin), mixins(mixin)));
  }

  /** A message with names for node ids and with readable durations; not yet escaped. */
  public String message(String text) {
    return named(Durations.inMessage(text));
  }

  /** The text with each node's name in place of its id. */
  public String named(String text) {
    return NodeNames.ID
        .matcher(text)
        .replaceAll(
            id ->
                Matcher.quoteReplacement(
                    names.names().nameOfId().getOrDefault(id.group(), id.group())));
  }

  /** The value of a fact, lists and maps as JSON; not yet escaped. */
  public String value(String key, JsonNode value) {
    JsonNode shown = reworded(key, value);
    return shown.isValueNode() || shown.isMissingNode() ? shown.asText() : shown.toString();
  }

  private JsonNode reworded(String key, JsonNode value) {
    if (VERBATIM.contains(key)) {
      return value;
    }
    if (value.isObject()) {
      ObjectNode object = Json.MAPPER.createObjectNode();
      value.forEachEntry((name, field) -> object.set(named(name), reworded(name, field)));
      return object;
    }
    if (value.isArray()) {
      return Json.MAPPER
          .createArrayNode()
          .addAll(value.valueStream().map(item -> reworded(key, item)).toList());
    }
    return value.isTextual() ? TextNode.valueOf(message(value.asText())) : value;
  }

  /** A failure's text without the frames of its stack trace; the causes stay. */
  public static String withoutFrames(String failure) {
    return FRAME.matcher(failure).replaceAll("");
  }

  /** The time that a value holds, if it is one. */
  public static Optional<Instant> instant(JsonNode value) {
    try {
      return Optional.of(value.asText()).filter(INSTANT.asMatchPredicate()).map(Instant::parse);
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  static boolean isVerbatim(String key) {
    return VERBATIM.contains(key);
  }
}
