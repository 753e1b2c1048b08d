package io.mycelium.distribution.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.json.Json;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Single JSON values as text. Numbers keep their digits, which {@link Json} would round. */
public final class WrittenJson {
  private static final Pattern NUMBER =
      Pattern.compile("[-+]?(\\d++\\.?\\d*+|\\.\\d++)([eE][-+]?\\d++)?");

  /** A string, a number or white space. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "\"(?:[^\"\\\\]++|\\\\.)*+\"|-?(?:0|[1-9]\\d*+)(?:\\.\\d++)?(?:[eE][-+]?\\d++)?|\\s++");

  private WrittenJson() {}

  /** The JSON of a number as people write it, such as {@code +.5}; empty for any other text. */
  public static Optional<String> number(String text) {
    if (!NUMBER.matcher(text).matches()) {
      return Optional.empty();
    }
    return Optional.of(
        text.replaceFirst("^\\+?(?<sign>-?)", "${sign}0")
            .replaceFirst("^(-?)0+(?=\\d)", "$1")
            .replaceFirst("\\.(?!\\d)", ".0"));
  }

  /** The JSON of a string. */
  public static String quoted(String text) {
    return new String(Json.bytes(text), UTF_8);
  }

  /** The value without white space and needless escapes; empty if the text is not JSON. */
  static Optional<String> compact(String json) {
    try {
      // Checks the structure without the numbers, which may have any size.
      var _ = parse(withTokens(json, token -> isString(token) || token.isBlank() ? token : " 0 "));
      return Optional.of(
          withTokens(json, token -> isString(token) ? quoted(unquoted(token)) : token.strip()));
    } catch (IllegalArgumentException notJson) {
      return Optional.empty();
    }
  }

  /** The text of a JSON string; refuses any other value. */
  static String unquoted(String json) {
    if (parse(json) instanceof String text) {
      return text;
    }
    throw new IllegalArgumentException("the value is not a string");
  }

  static boolean isString(String json) {
    return json.startsWith("\"");
  }

  /** The value as {@link Json} reads it; refuses anything but exactly one. */
  static @Nullable Object parse(String json) {
    Map<String, @Nullable Object> fields = Json.object(("{\"v\":" + json + "}").getBytes(UTF_8));
    if (fields.size() > 1) {
      throw new IllegalArgumentException("the text has several values");
    }
    return fields.get("v");
  }

  private static String withTokens(String json, UnaryOperator<String> change) {
    return TOKEN
        .matcher(json)
        .replaceAll(token -> Matcher.quoteReplacement(change.apply(token.group())));
  }
}
