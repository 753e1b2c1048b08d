package io.mycelium.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Lets the tests of other packages use {@link Json}. */
public final class TestJson {

  private TestJson() {}

  public static JsonNode parse(String text) {
    return Json.parse(text);
  }

  public static List<JsonNode> items(JsonNode array) {
    return Json.items(array);
  }

  public static String write(Object value) {
    return Json.write(value);
  }
}
