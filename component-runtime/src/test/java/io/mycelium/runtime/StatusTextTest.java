package io.mycelium.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StatusTextTest {
  @Test
  void status_withAllowedValues_isJsonOrEmpty() {
    assertThat(
            StatusText.of(new TreeMap<>(Map.of("a", "x", "b", 1.5, "c", true, "d", List.of("y")))))
        .isEqualTo("{\"a\":\"x\",\"b\":1.5,\"c\":true,\"d\":[\"y\"]}");
    assertThat(StatusText.of(Map.of())).isEmpty();
    assertThat(StatusText.checked("")).isEmpty();
  }

  @Test
  void status_withAnotherValue_isRefusedByItsKey() {
    for (Object value : List.of(Map.of(), List.of(1), Double.NaN, new Object())) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> StatusText.of(Map.of("odd", value)))
          .withMessageContaining("'odd'");
    }
    assertThatIllegalArgumentException().isThrownBy(() -> StatusText.checked("{\"a\":null}"));
    assertThatIllegalArgumentException().isThrownBy(() -> StatusText.checked("no"));
  }

  @Test
  void status_aboveTheLimit_isRefused() {
    assertThat(StatusText.of(Map.of("a", "x".repeat(4088)))).hasSize(4096);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> StatusText.of(Map.of("a", "x".repeat(4089))))
        .withMessageContaining("4097 bytes");
  }
}
