package io.mycelium.cli.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SnakemakeVariablesTest {
  private static final Map<String, String> SET = Map.of("MINQ", "it's 30", "HOME", "/home");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "os.environ.get('MINQ', 0)",
        "os.environ[\"MINQ\"]",
        "Sys.getenv(\"MINQ\")",
        "'MINQ' in os.environ",
        "echo ${{MINQ:-0}}",
        "echo $MINQ"
      })
  void aVariableThatIsSetAndNamed_mustBeSentOrLeftOut(String use, @TempDir Path work)
      throws IOException {
    Path snakefile = Files.writeString(work.resolve("Snakefile"), "$HOME $UNSET");
    Files.writeString(Files.createDirectory(work.resolve("rules")).resolve("a.smk"), use);
    SnakemakeVariables sent = new SnakemakeVariables(SET, List.of("MINQ", "UNSET"), List.of());
    SnakemakeVariables leftOut = new SnakemakeVariables(SET, List.of(), List.of("MINQ"));

    for (boolean isShared : List.of(false, true)) {
      assertThatThrownBy(
              () -> new SnakemakeVariables(SET, List.of(), List.of()).check(snakefile, isShared))
          .hasMessageContainingAll("a.smk", "--env MINQ", "--no-env MINQ")
          .hasMessageNotContaining("s 30");
      sent.check(snakefile, isShared);
      leftOut.check(snakefile, isShared);
    }
    assertThat(sent.exports()).isEqualTo("export 'MINQ=it'\\''s 30'\n");
    assertThat(leftOut.exports()).isEmpty();
  }
}
