package io.mycelium.benchmarks.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class WrkTest {
  @Test
  void parse_countsEveryKindOfFailure() {
    String output =
        """
          1 threads and 16 connections
          900 requests in 2.00s, 4.1MB read
          Socket errors: connect 1, read 2, write 4, timeout 8
          Non-2xx or 3xx responses: 16
        Requests/sec:    450.50
        """;

    assertThat(Wrk.parse(output)).isEqualTo(new Wrk.Result(900, 450.5, 31));
    assertThatThrownBy(() -> Wrk.parse(output.replace("900", "0")))
        .hasMessageContaining("no answer");
  }
}
