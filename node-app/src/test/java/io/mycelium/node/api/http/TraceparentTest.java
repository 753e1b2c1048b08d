package io.mycelium.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class TraceparentTest {
  private static final String IDS = "-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

  @Test
  void of_aValidHeaderOfAnyVersion_isVersionZero() {
    assertThat(List.of("00" + IDS, " 00" + IDS + "\t", "cc" + IDS, "cc" + IDS + "-more"))
        .map(header -> Traceparent.of(List.of(header)))
        .containsOnly("00" + IDS);
  }

  @Test
  void of_anInvalidOrRepeatedHeader_isEmpty() {
    assertThat(
            List.of(
                "",
                "ff" + IDS,
                "00" + IDS + "-more",
                "cc" + IDS + "0",
                "00" + IDS.replace('f', 'F'),
                "00-" + "0".repeat(32) + "-00f067aa0ba902b7-01",
                "00-4bf92f3577b34da6a3ce929d0e0e4736-" + "0".repeat(16) + "-01"))
        .map(header -> Traceparent.of(List.of(header)))
        .containsOnly("");
    assertThat(Traceparent.of(List.of())).isEmpty();
    assertThat(Traceparent.of(List.of("00" + IDS, "00" + IDS))).isEmpty();
  }
}
