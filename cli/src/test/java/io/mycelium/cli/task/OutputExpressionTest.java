package io.mycelium.cli.task;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.bundle.OperationSpec;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OutputExpressionTest {
  private static final List<String> FILES =
      Stream.of("a.bam abam d/a.bam d/e/a.png a.svg plots/x/y a,b} ^ b (a)+$| *".split(" ", -1))
          .map(name -> "./" + name)
          .toList();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "*.bam",
        "**.bam",
        "**/*.{png,svg}",
        "plots",
        "d/**",
        "?",
        "[a-b]",
        "[!a]*",
        "[^a]",
        "a,b}",
        "(a)+$|",
        "\\*",
        "d?a.bam"
      })
  void grep_findsTheFilesThatANodeTakes(String pattern) throws IOException {
    Process grep = new ProcessBuilder("grep", "-E", "-e", OutputExpression.of(pattern)).start();
    try (OutputStream lines = grep.getOutputStream()) {
      lines.write(String.join("\n", FILES).getBytes(UTF_8));
    }

    assertThat(new String(grep.getInputStream().readAllBytes(), UTF_8).lines())
        .containsExactlyElementsOf(
            FILES.stream()
                .filter(name -> OperationSpec.matcher(pattern).test(Path.of(name).normalize()))
                .toList());
  }
}
