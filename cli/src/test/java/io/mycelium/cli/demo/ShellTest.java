package io.mycelium.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

final class ShellTest {
  /** Keeps its arguments, and fails. */
  @Command(name = "mycelium")
  static final class Failing implements Callable<Integer> {
    @Unmatched private final List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() {
      return 1;
    }
  }

  @Test
  void password_reachesTheCommand_butNeitherTheOutputNorAFailure(@TempDir Path fleet) {
    Failing program = new Failing();
    StringWriter out = new StringWriter();
    Shell shell = new Shell(() -> new CommandLine(program), fleet, new PrintWriter(out), () -> 0);
    shell.substitute("ada@db", "ada:secret@db");

    assertThatThrownBy(() -> shell.run("connect", "ada@db"))
        .hasMessageContaining("connect ada@db")
        .hasMessageNotContaining("secret");

    assertThat(program.arguments).startsWith("connect", "ada:secret@db");
    assertThat(out.toString()).contains("connect ada@db").doesNotContain("secret");
  }
}
