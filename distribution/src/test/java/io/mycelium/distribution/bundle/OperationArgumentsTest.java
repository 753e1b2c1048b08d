package io.mycelium.distribution.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class OperationArgumentsTest {
  private static final String DECLARED = "id:text limit?:number rate:number";

  private static String input(Optional<String> declared) {
    Map<String, String> cells = new TreeMap<>(Map.of("id", "7", "limit", "", "rate", "0.20"));
    return new String(
        OperationArguments.input(declared, OperationArguments.ofTexts(declared, cells)), UTF_8);
  }

  @Test
  void texts_stayStrings_unlessTheirTypeIsDeclared() {
    assertThat(input(Optional.empty()))
        .isEqualTo("{\"id\":\"7\",\"limit\":\"\",\"rate\":\"0.20\"}");
    assertThat(input(Optional.of(DECLARED))).isEqualTo("{\"id\":\"7\",\"rate\":0.20}");
  }

  @Test
  void allOptional_letsAnyInputBeMissing() {
    Optional<String> declared = Optional.of(OperationInput.allOptional(DECLARED));
    assertThat(OperationArguments.input(declared, List.of("id=7")))
        .asString(UTF_8)
        .isEqualTo("{\"id\":\"7\"}");
  }
}
