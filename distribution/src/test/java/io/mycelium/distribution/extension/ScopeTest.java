package io.mycelium.distribution.extension;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ScopeTest {
  private final Scope scope =
      new Scope()
          .with("name", "{secret} && [x] $1")
          .with("secret", "s")
          .with("off", false)
          .with(
              "result",
              Map.of("nodes", List.of("a", "b"), "replicas", 3L, "detail", "", "state", "paused"));

  @Test
  void text_insertsValuesOnce_andDropsPartsWithoutAValue() {
    assertThat(
            scope.text(
                "{name}[: {result.detail}][ on {result.nodes}] [--flag] {#result.nodes}{unknown}"))
        .isEqualTo("{secret} && [x] $1 on a, b [--flag] 2");
    assertThat(scope.text("[<{name}>]")).isEqualTo("<{secret} && [x] $1>");
  }

  @Test
  void object_keepsTypes_andLeavesOutAbsentValues() {
    assertThat(
            scope.object(
                Map.of(
                    "n",
                    "{result.replicas}",
                    "t",
                    "x{result.replicas}",
                    "f",
                    "{off}",
                    "a",
                    "{absent}")))
        .isEqualTo(Map.of("n", 3L, "t", "x3", "f", false));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          {secret}, true
          {off}, false
          !{absent} && !{result.detail}, true
          {result.state} == running|paused, true
          {result.state} != running|paused, false
          {absent} != running, true
          {result.state} == pau*, true
          {result.state} == *sed && {secret} == t, false
          {result.nodes} == b, true
          {#result.nodes} < {result.replicas}, true
          !{#result.nodes} < 2, true
          {secret} < 2, false
          {secret} == {name}, false
          """)
  void holds_followsTheReference(String condition, boolean holds) {
    assertThat(scope.holds(condition)).isEqualTo(holds);
  }
}
