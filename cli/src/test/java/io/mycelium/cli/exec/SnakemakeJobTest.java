package io.mycelium.cli.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SnakemakeJobTest {
  private static SnakemakeJob job(String resources, String before) {
    return SnakemakeJob.parse(
        """
        #!/bin/sh
        # properties = {"input": ["a b"], "params": {"x": NaN}, "threads": 3, "resources": {%s}}
        cd '/w/a b=c' && %s/usr/bin/python3 -m snakemake --snakefile '/w/Snakefile' --config x=1
        """
            .formatted(resources, before),
        List.of("ALLOWED"));
  }

  @Test
  void resources_becomeTaskOptions() {
    assertThat(job("\"mem_mb\": 800, \"runtime\": 90", "").options())
        .isEqualTo(Map.of("cpus", "3", "memory", "1000MB", "time-limit", "90min"));
    assertThat(job("\"mem_mb\": \"<TBD>\"", "").options()).containsOnlyKeys("cpus");
    assertThatThrownBy(() -> job("\"runtime\": \"1:00\"", "").options())
        .hasMessageContaining("'1:00'");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "KEY='hunter2' ",
        "export ALLOWED='1' KEY='hunter2' && ",
        "ALLOWED=\"it's\" KEY='hunter2' "
      })
  void variables_areRefused_withoutTheirValues(String declaration) {
    assertThatThrownBy(() -> job("", declaration))
        .hasMessageContaining("KEY")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void files_areRead() {
    assertThat(job("", "").paths("input")).containsExactly("a b");
    assertThat(job("", "").paths("log")).isEmpty();
    assertThat(job("", "").snakefile()).contains("/w/Snakefile");
  }
}
