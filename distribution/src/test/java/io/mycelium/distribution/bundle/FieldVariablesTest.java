package io.mycelium.distribution.bundle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FieldVariablesTest {
  private static Map<String, String> of(String input) {
    return variables(input).values();
  }

  private static FieldVariables variables(String input) {
    return FieldVariables.ofInput(input.getBytes(ISO_8859_1));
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
                "MYCELIUM_INPUT_SEED",
                "18446744073709551616",
                "MYCELIUM_INPUT_A___",
                "}\",[",
                "MYCELIUM_INPUT_IDS",
                "[1e999,{\"b\":2}]",
                "MYCELIUM_INPUT_N",
                "7"));
  }

  @Test
  void of_keysOutsideOfAscii_haveTheirOwnVariables_andTheShortOnesThatAreClear() {
    FieldVariables found =
        FieldVariables.ofInput(
            "{\"剂量\":1, \"体重\":2, \"höhe\":3, \"maße\":4, \"masse\":5}".getBytes(UTF_8));

    assertThat(found.values())
        .isEqualTo(
            Map.of(
                "MYCELIUM_INPUT_U5242U91CF", "1",
                "MYCELIUM_INPUT_U4F53U91CD", "2",
                "MYCELIUM_INPUT_HU00F6HE", "3",
                "MYCELIUM_INPUT_H_HE", "3",
                "MYCELIUM_INPUT_MAU00DFE", "4",
                "MYCELIUM_INPUT_MASSE", "5"));
    assertThat(found.conflicts()).isEmpty();
    assertThat(found.unusable()).containsExactly("MYCELIUM_INPUT___");
    assertThat(found.faults().get("MYCELIUM_INPUT___"))
        .endsWith("use $MYCELIUM_INPUT_U5242U91CF or $MYCELIUM_INPUT_U4F53U91CD");
  }

  @Test
  void of_withAKeyTwice_takesTheLastValue() {
    assertThat(of("{\"a\": 1, \"a\": \"two\"}")).isEqualTo(Map.of("MYCELIUM_INPUT_A", "two"));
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

  @Test
  void of_theLongestText_keepsIt() {
    assertThat(of("{\"a\":\"%s\"}".formatted("$\\n".repeat(20_000))))
        .containsEntry("MYCELIUM_INPUT_A", "$\n".repeat(20_000));
  }

  @Test
  void faults_nameEachValueThatNoVariableHas() {
    FieldVariables found =
        variables(
            """
            {"a":1, "a":2, "b-c":1, "b_c":2, "same":1, "SAME":1, "nul":"\\u0000"}
            """);
    Map<String, String> many =
        IntStream.rangeClosed(100, 356).boxed().collect(Collectors.toMap(n -> "k" + n, _ -> ""));

    assertThat(found.faults())
        .containsOnlyKeys("MYCELIUM_INPUT_A", "MYCELIUM_INPUT_B_C", "MYCELIUM_INPUT_NUL");
    assertThat(found.conflicts()).hasSize(2).asString().contains("'a' twice", "'b-c' and 'b_c'");
    assertThat(FieldVariables.ofSettings(many).faults()).containsOnlyKeys("MYCELIUM_SETTING_K356");
  }
}
