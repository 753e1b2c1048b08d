package io.mycelium.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.fleet.routes.TasksApi.TaskBody;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class BatchOrderTest {
  private static TaskBody task(String id, String after) {
    return new TaskBody(
        id,
        "run-component",
        "c",
        "*",
        "o",
        null,
        null,
        null,
        TaskBody.texts(Map.of("after", after)),
        null);
  }

  @Test
  void independentChains_areSubmittedSideBySide() {
    List<TaskBody> tasks =
        List.of(task("a2", "a1"), task("a1", ""), task("b2", "b1"), task("b1", ""));

    assertThat(new BatchOrder(tasks).indexes()).containsExactly(1, 3, 0, 2);
  }
}
