package io.mycelium.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.UsageApi.AttemptUsageFacts;
import io.mycelium.fleet.routes.UsageApi.UsageSpread;
import io.mycelium.fleet.routes.UsageApi.UsageSummaryFacts;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class UsageTextTest {
  private static String described(Object usage) {
    return Table.facts(
        Json.MAPPER.valueToTree(Map.of("usage", usage)), Display.withoutNames(), false);
  }

  @Test
  void attempt_saysWhatIsSampledOrMissing() {
    assertThat(
            described(new AttemptUsageFacts(1500L, 20L, null, List.of("processor-ms"), "adopted")))
        .isEqualTo(
            """
            usage:  duration 1.5 s
                    processor time 20 ms (sampled)
                    missing figures: adopted\
            """);
  }

  @Test
  void steps_haveMedianAndMaximum_andSayWhatTheyDoNotCover() {
    UsageSpread memory = new UsageSpread(1 << 20, 3 << 20, 4, 2, true);

    assertThat(
            described(
                List.of(
                    Resource.of(
                        "align", new UsageSummaryFacts(5, 7, 3, null, null, memory, null, null)))))
        .contains("step align, ended items: 5 read, and 7 not yet")
        .contains("reused items: 3, counted with the figures of earlier work")
        .contains(
            "peak memory median about 1.0 MiB, maximum 3.0 MiB (4 measured, 2 of them sampled)")
        .doesNotContain("duration");
  }
}
