package io.mycelium.cli.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.RefusedException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class InvocationTest {
  private static final Places PLACES = new Places(Path.of("/home/ada/a[1]"));

  @Test
  void input_quotesTheCommand_andNamesTheFoldersOfOutputs() {
    Invocation invocation =
        new Invocation(
            "/w",
            List.of("sh", "it's $x", ""),
            List.of("b/*/c", "./a/", "/data/d"),
            List.of(),
            false);

    JsonNode input = Json.readObject(invocation.input(List.of(), false), "the input");

    assertThat(input.path("command").asText()).isEqualTo("sh 'it'\\''s $x' ''");
    assertThat(input.path("outputs").asText().lines()).containsExactly("/data/d", "a", "b/*/c");
    assertThat(input.path("folders").asText().lines()).containsExactly("/data", "a", "b");
  }

  @ParameterizedTest
  @CsvSource({
    "*.bam, x.bam, true",
    "*.bam, d/x.bam, false",
    "d, d/e/.f, true",
    "*, .git/config, false",
    ".g*, .git/config, true",
    "d/e, d, false",
    "x[1], x[1], true",
    "x[1], x1, true",
    "x[[:digit:]], x1, true",
    "*a*a*a*a*a*a*a*a*a*a*a*a*a*a*a*ab, aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa, false",
    "{a}, a, false"
  })
  @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void pattern_coversWhatTheShellMatches(String pattern, String path, boolean covers) {
    assertThat(OutputPattern.of(pattern, PLACES).covers(PLACES.workdir().resolve(path)))
        .isEqualTo(covers);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ".",
        "a/../b",
        "**/x",
        "/home",
        "/usr/x",
        "/mycelium/outputs",
        "a\nb",
        "a\0b",
        "/usr/\u2028"
      })
  void pattern_thatHasNoPlaceOfItsOwn_isRefused(String pattern) {
    assertThatThrownBy(() -> OutputPattern.of(pattern, PLACES))
        .isInstanceOf(RefusedException.class);
  }

  @Test
  void name_withALineSeparator_isAPath_andOneWithANulIsRefused() {
    assertThat(PLACES.path("work/a\u2028b").map(Path::toString))
        .contains("/home/ada/a[1]/a\u2028b");
    assertThat(PLACES.path("work/\u2028/../../b")).isEmpty();
    assertThatThrownBy(() -> PLACES.path("work/a\0b")).isInstanceOf(RefusedException.class);
  }

  @Test
  void marks_areReplacedOnce() {
    assertThat(Items.filled(List.of("{}", "{.}", "{/}", "o/{/.}.x", "{a}"), "d.e/${}.tar.gz"))
        .containsExactly("d.e/${}.tar.gz", "d.e/${}.tar", "${}.tar.gz", "o/${}.tar.x", "{a}");
  }
}
