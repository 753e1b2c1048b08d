package io.mycelium.cli.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RuleBenchmarksTest {
  private static final String TABLE = "s\th:m:s\tmax_rss\n1.5\t0:00:01\t-\n";

  private static void returned(Path work, String name, String text) throws IOException {
    Files.writeString(
        Files.createDirectories(work.resolve(RuleBenchmarks.FOLDER)).resolve(name), text);
  }

  @Test
  void aTable_replacesAnOlderOne_andNoOtherFileArrives(@TempDir Path work) throws IOException {
    Files.writeString(work.resolve("times"), TABLE.replace("1.5", "1.9"));
    returned(work, "times", TABLE);
    returned(work, "script", TABLE + "echo $(id)");

    RuleBenchmarks.place(work);

    assertThat(work.resolve("times")).hasContent(TABLE);
    assertThat(work.resolve("script")).doesNotExist();
  }

  @Test
  void aFileThatIsNoBenchmark_stays_andTheNextJobIsNotAffected(@TempDir Path work)
      throws IOException {
    Files.writeString(work.resolve("Snakefile"), "rule a:");
    returned(work, "Snakefile", TABLE);

    assertThatThrownBy(() -> RuleBenchmarks.place(work)).hasMessageContaining("would replace");
    RuleBenchmarks.place(work);

    assertThat(work.resolve("Snakefile")).hasContent("rule a:");
  }
}
