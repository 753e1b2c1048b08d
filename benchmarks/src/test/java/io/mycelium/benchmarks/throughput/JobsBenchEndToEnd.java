package io.mycelium.benchmarks.throughput;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.benchmarks.BenchRun;
import io.mycelium.benchmarks.measure.Row;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("bench")
final class JobsBenchEndToEnd {
  @Test
  void files_comparesEachFleetWithItsBaselines(@TempDir Path temp) throws Exception {
    assertThat(new BenchRun(temp).rows("files --cases one:20,worker:20,distant:20"))
        .extracting(Row::metric)
        .contains(
            "one:20: job, by GNU parallel",
            "worker:20: job, beside xargs",
            "distant:20: job, by one node");
  }

  @Test
  void pipeline_comparesEachRunWithSnakemake(@TempDir Path temp) throws Exception {
    assertThat(new BenchRun(temp).rows("pipeline --items 20"))
        .extracting(Row::metric)
        .contains(
            "split: first run, by Snakemake",
            "split: no change, by Snakemake",
            "split: one change, by Snakemake",
            "files: one change, by Snakemake");
  }

  @Test
  void exec_timesCommandsAndSnakemakesJobs(@TempDir Path temp) throws Exception {
    assertThat(new BenchRun(temp).rows("exec --jobs 2 --waiting 3 --seconds 15"))
        .extracting(Row::metric)
        .contains("exec -- true", "jobs, by Snakemake", "polling of waiting jobs");
  }

  @Test
  void jobs_comparesAJobWithSingleTasks(@TempDir Path temp) throws Exception {
    assertThat(new BenchRun(temp).rows("jobs --items 50"))
        .extracting(Row::metric)
        .contains("items of a job", "single tasks", "time per item, by a single task");
  }
}
