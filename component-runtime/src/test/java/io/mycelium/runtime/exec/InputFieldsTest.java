package io.mycelium.runtime.exec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class InputFieldsTest {
  private static Map<String, @Nullable Object> of(String input) {
    return InputFields.of(input.getBytes(ISO_8859_1));
  }

  @Test
  void of_withNumbersOfAnySize_hasEveryField() {
    assertThat(
            of(
                """
                {"seed": 18446744073709551616, "a:\\",": "}\\",[", "ids": [1e999, {"b": 2}], "n": 7}
                """))
        .isEqualTo(
            Map.of(
                "seed",
                "18446744073709551616",
                "a:\",",
                "}\",[",
                "ids",
                "[1e999, {\"b\": 2}]",
                "n",
                7L));
  }

  @Test
  void of_withAKeyTwice_takesTheLastValue() {
    assertThat(of("{\"a\": 1, \"a\": \"two\"}")).isEqualTo(Map.of("a", "two"));
  }

  @Test
  void of_anythingButAnObject_hasNoFields() {
    for (String input :
        new String[] {
          "", "text", "[1]", "{", "{a}", "{a: 1}", "{\"a\": 1,}", "{\"a\": \"\u00ff\"}"
        }) {
      assertThat(of(input)).as(input).isEmpty();
    }
  }
}
