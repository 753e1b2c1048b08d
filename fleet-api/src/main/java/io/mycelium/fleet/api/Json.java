package io.mycelium.fleet.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** The one JSON mapper of API and command line; it reads strictly. */
public final class Json {
  private static final int MAX_DEPTH = 32;

  // Each becomes an object in memory that is many times as large as its text.
  private static final int MAX_TOKENS = 2_000_000;

  /** Shared, immutable after construction. */
  public static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  static {
    MAPPER
        .getFactory()
        .setStreamReadConstraints(
            StreamReadConstraints.builder()
                .maxNestingDepth(MAX_DEPTH)
                .maxTokenCount(MAX_TOKENS)
                .build());
  }

  /** Keeps every digit of a decimal number, since a task's input is passed on. */
  private static final ObjectReader EXACT =
      MAPPER
          .reader()
          .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);

  private Json() {}

  /** The value as one line of JSON. */
  public static String write(Object value) {
    try {
      return MAPPER.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a value of the API can't be written as JSON", e);
    }
  }

  /** Reads an object; refuses anything else with an error that says what the text is. */
  public static JsonNode readObject(byte[] text, String what) {
    JsonNode node;
    try {
      node = EXACT.readTree(text);
    } catch (JsonProcessingException e) {
      throw new ApiException(
          ApiError.INVALID, "%s is not JSON: %s".formatted(what, e.getOriginalMessage()));
    } catch (IOException e) {
      throw new ApiException(ApiError.INVALID, "%s can't be read: %s".formatted(what, e));
    }
    if (!node.isObject()) {
      throw new ApiException(
          ApiError.INVALID,
          "%s is not a JSON object but %s"
              .formatted(what, node.getNodeType().name().toLowerCase(Locale.ROOT)));
    }
    return node;
  }

  /** Parses JSON that the source code holds; empty text is the missing node. */
  public static JsonNode literal(String json) {
    return json.isEmpty()
        ? MissingNode.getInstance()
        : readObject(("{\"v\":" + json + "}").getBytes(StandardCharsets.UTF_8), json).path("v");
  }
}
