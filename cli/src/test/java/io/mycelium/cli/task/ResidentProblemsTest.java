package io.mycelium.cli.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.fleet.api.Json;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ResidentProblemsTest {
  @Test
  void problems_nameEachMemberThatDoesNotRun_withTheFleetsReason() throws IOException {
    String residents =
        """
        [{"facts": {"component": "advanced-consensus", "tasks": [
           {"node": "a", "state": "running", "reason": ""},
           {"node": "b", "state": "starting", "reason": "128 MiB do not fit"}]}},
         {"facts": {"component": "other", "tasks": [{"node": "c", "state": "failing"}]}}]
        """;
    assertThat(ResidentProblems.of("advanced-consensus", Json.MAPPER.readTree(residents)).strip())
        .isEqualTo("the member on node b is starting: 128 MiB do not fit");
  }
}
