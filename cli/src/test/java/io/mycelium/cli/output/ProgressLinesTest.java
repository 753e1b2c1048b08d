package io.mycelium.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ProgressLinesTest {
  @Test
  void line_withoutATerminal_isPrintedOnlyWhenItChanges() {
    StringWriter err = new StringWriter();

    Stream.of("", "a", "a", "b", "b", "a").forEach(new ProgressLines(new PrintWriter(err), "x: "));

    assertThat(err.toString().lines()).containsExactly("x: a", "x: b", "x: a");
  }
}
