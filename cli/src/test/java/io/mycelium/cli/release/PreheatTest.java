package io.mycelium.cli.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.client.ApiClient;
import java.io.IOException;
import java.net.URI;
import org.junit.jupiter.api.Test;

final class PreheatTest {
  private static final String ORDERED =
      """
      {"facts": {"version": "1.0.0", "copies": [
        {"instance": "a", "state": "cached"},
        {"instance": "b", "state": "refused"},
        {"instance": "c", "state": "downloading"}]}}
      """;

  @Test
  void line_countsOnlyCopiesThatAreOnDisk() throws IOException {
    ApiClient unasked = new ApiClient(URI.create("http://127.0.0.1:1"), "");

    assertThat(new Preheat(unasked, Json.MAPPER.readTree(ORDERED)).line())
        .contains("1 of 3 copies");
  }
}
