package io.mycelium.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ReportTest {
  @Test
  void skippedStep_isNeitherShownAsPassed_norFailsTheDemo() {
    Report report = new Report();
    report.add(new Report.Step("it starts", true, Map.of()));
    report.add(new Report.Step("it goes on", false, Map.of(Report.SKIPPED, "no sandbox")));
    StringWriter text = new StringWriter();

    report.print(new PrintWriter(text));

    assertThat(report.ok()).isTrue();
    assertThat(text.toString())
        .contains("ok    it starts", "skip  it goes on", "without the sandbox")
        .doesNotContain("All steps");
  }
}
