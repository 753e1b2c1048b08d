package io.mycelium.node.secret;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.mycelium.fleet.api.Json;
import io.mycelium.machine.settings.LiveKeys;
import io.mycelium.runtime.mask.Credentials;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the secrets in an input. Its refusals never quote a value.
 *
 * @param publicNames the arguments that may have any value
 * @param hasStored whether a text has a stored secret
 * @param isKnownName whether a text is the name of a stored secret or of an API token
 */
record SecretArguments(
    Set<String> publicNames, Predicate<String> hasStored, Predicate<String> isKnownName) {
  /** An option of a command line that may take the next word; {@code --no-password} takes none. */
  private static final Pattern OPTION = Pattern.compile("--?+(?!no-|ask-|prompt-)([\\w.-]{1,64})");

  /** One word of a command line or of an environment, with a name and a value. */
  private static final Pattern ASSIGNMENT = Pattern.compile("-{0,2}+([\\w.-]{1,64}+)=([^\\s&]++)");

  /** The arguments that may name a secret or a token instead of being one. */
  private static final Pattern REFERENCE = Pattern.compile("(?i).*(secret|token)");

  /**
   * JSON within a text is read only above this depth, since the parser's limit begins anew there.
   */
  private static final int MAX_DEPTH = 32;

  /** Why this value, or one within it, can't be stored in an event. */
  Optional<String> refusal(String name, JsonNode value) {
    return refusal(name, value, 0);
  }

  private Optional<String> refusal(String name, JsonNode value, int depth) {
    if (publicNames.contains(name)) {
      return Optional.empty();
    }
    if (value.isObject()) {
      // A key is searched first, since a refusal of its value quotes it.
      return first(
              value
                  .propertyStream()
                  .map(
                      field ->
                          inText(name, field.getKey())
                              .or(() -> refusal(field.getKey(), field.getValue(), depth + 1))))
          .or(() -> ofPair(value.path("name").asText(), value.path("value").asText()));
    }
    if (value.isArray()) {
      return first(value.valueStream().map(item -> refusal(name, item, depth + 1)))
          .or(
              () ->
                  first(
                      IntStream.range(1, value.size())
                          .mapToObj(
                              i -> ofOption(value.get(i - 1).asText(), value.get(i).asText()))));
    }
    String text = value.asText();
    return inText(name, text).or(() -> ofPair(name, text)).or(() -> inStructure(name, text, depth));
  }

  /** A text as JSON, or as it is if it is none. */
  static JsonNode parsed(String text) {
    try {
      return Json.MAPPER.readTree(text);
    } catch (JsonProcessingException notJson) {
      return TextNode.valueOf(text);
    }
  }

  private Optional<String> inText(String name, String text) {
    if (hasStored.test(text)) {
      return Optional.of(refusal(name, "has the value of a stored secret"));
    }
    if (Credentials.hasLogin(text)) {
      return Optional.of(refusal(name, "has an address with a password"));
    }
    return Credentials.namedIn(text)
        .filter(found -> !publicNames.contains(found))
        .findFirst()
        .map(found -> refusal(found, "looks like a secret"));
  }

  /** Looks into a text that is JSON, or one assignment. */
  private Optional<String> inStructure(String name, String text, int depth) {
    if (depth < MAX_DEPTH
        && (text.stripLeading().startsWith("{") || text.stripLeading().startsWith("["))) {
      JsonNode json = parsed(text);
      return json.isContainerNode() ? refusal(name, json, depth) : Optional.empty();
    }
    Matcher assignment = ASSIGNMENT.matcher(text);
    return assignment.matches()
        ? ofPair(assignment.group(1), assignment.group(2))
        : Optional.empty();
  }

  private Optional<String> ofOption(String word, String next) {
    Matcher option = OPTION.matcher(word);
    return option.matches() && !next.startsWith("-")
        ? ofPair(option.group(1), next)
        : Optional.empty();
  }

  private Optional<String> ofPair(String name, String value) {
    return !publicNames.contains(name)
            && Credentials.isOne(name, value)
            && !(REFERENCE.matcher(name).matches() && isKnownName.test(value))
        ? Optional.of(refusal(name, "looks like a secret"))
        : Optional.empty();
  }

  private static Optional<String> first(Stream<Optional<String>> refusals) {
    return refusals.flatMap(Optional::stream).findFirst();
  }

  private static String refusal(String name, String finding) {
    return ("'%1$.80s' %2$s, and every viewer could read it in the event log: store it with"
            + " 'mycelium secret set', and let the component read it there. If the value is public,"
            + " add %1$.80s to the setting %3$s with 'mycelium config set'")
        .formatted(name, finding, LiveKeys.PUBLIC_ARGUMENTS);
  }
}
