package io.mycelium.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("bench")
final class JobsBenchEndToEnd {
  @Test
  void jobs_comparesAJobWithSingleTasks(@TempDir Path temp) throws Exception {
    assertThat(new BenchRun(temp).rows("jobs --items 50"))
        .extracting(Row::metric)
        .contains("items of a job", "single tasks", "time per item, by a single task");
  }
}
