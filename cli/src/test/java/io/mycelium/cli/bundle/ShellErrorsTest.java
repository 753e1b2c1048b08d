package io.mycelium.cli.bundle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ShellErrorsTest {
  private final Path folder;

  ShellErrorsTest(@TempDir Path folder) {
    this.folder = folder;
  }

  private void script(String name, String text) throws IOException {
    Path file = Files.writeString(folder.resolve(name), text.replace("\\n", "\n"));
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  private List<String> signed(String top, String operation) throws IOException {
    Files.writeString(
        folder.resolve("component.yaml"),
        "component: a\noperations:\n  main: {%s}\n%s".formatted(operation, top));
    try (ProgramFolder read = ProgramFolder.read(folder, null)) {
      assertThat(read.notes()).isEmpty();
      var program = Objects.requireNonNull(read.bundle().declaration().extras().program());
      return Objects.requireNonNull(program.operations().get("main")).command();
    }
  }

  private int statusOf(String top, String operation) throws IOException, InterruptedException {
    return new ProcessBuilder(signed(top, operation))
        .directory(folder.toFile())
        .redirectOutput(Redirect.DISCARD)
        .redirectError(Redirect.DISCARD)
        .start()
        .waitFor();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "markdown",
        "node-service",
        "redis",
        "sweep/program",
        "thumbnails",
        "variants/program",
        "word-stats/program"
      })
  void example_passesTheChecks(String example) throws IOException {
    try (ProgramFolder read = ProgramFolder.read(Path.of("../examples", example), null)) {
      assertThat(read.notes()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      textBlock =
          """
          [sh, -c, 'false; true']                       ~ true
          [bash, -c, 'false|true']                      ~ true
          [bash, --norc, -uc, 'false | true']           ~ true
          [/bin/sh, a]                                  ~ false; true
          [bash, --, a]                                 ~ false | true
          [env, A=1, bash, a]                           ~ false | true
          [env, -u, A, bash, -c, 'false | true']        ~ true
          [nice, -n, 1, ./a]                            ~ '#!/bin/bash\\nfalse | true'
          [env, -u, A, bash, a]                         ~ false | true
          [timeout, -s, KILL, 1.5m, ./a]                ~ '#!/bin/bash\\nfalse | true'
          [./a, sh, -c, 'true']                         ~ '#!/bin/bash\\nfalse | true; "$@"'
          [./a, sh, -c, 'false; true']                  ~ '#!/bin/bash\\n"$@"'
          [a]                                           ~ '#!/bin/sh\\nfalse; true'
          [./a]                                         ~ '#! /usr/bin/env bash\\nfalse | true'
          [./a]                                         ~ '#!/usr/bin/env -S bash -u\\nfalse | true'
          [./a]                                         ~ false; true
          """)
  void failure_insideAScript_failsIt(String command, String script) throws Exception {
    script("a", script);

    assertThat(statusOf("", "command: " + command)).isEqualTo(1);
  }

  @Test
  void script_keepsItsArguments_andItsChildShellsKeepTheirOptions() throws Exception {
    script("a", "#!/bin/bash\n[ \"$0 $1 $2\" = './a -c x' ]\n$BASH -c 'false | true; false; true'");

    assertThat(statusOf("", "command: [./a, -c, x]")).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "bash, -euo, pipefail, -c, a|b",
        "sh, -o, errexit, -o, pipefail, -c, a|b",
        "sh, -ec, a",
        "jq, .a|.b",
        "shellcheck, -s, bash, a",
        "env, A=1, grep, sh, a",
        "nice, 3dcalc, -a, ./data",
        "timeout, 5, $MYCELIUM_INPUT_TOOL, ./data",
        "./a",
        "./binary"
      })
  void command_thatNeedsNoOption_staysAsItIs(String words) throws IOException {
    script("a", "#!/usr/bin/env python3\n1 | 2");
    script("binary", "ELF\0|");
    script("data", "1 2 3");

    assertThat(String.join(", ", signed("", "command: [" + words + "]"))).isEqualTo(words);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/usr/bin/time, -v, -o, $MYCELIUM_OUTPUTS/time.txt",
        "env, -i, stdbuf, -o, L",
        "timeout, $MYCELIUM_INPUT_LIMIT",
        "taskset, 0xff, taskset, -c, '0-3,6'"
      })
  void shell_behindTheValuesOfWrappers_getsItsOptions(String wrappers) throws IOException {
    assertThat(signed("", "command: [%s, bash, a]".formatted(wrappers)))
        .endsWith("bash", "-e", "-o", "pipefail", "a");
  }

  @Test
  void pipeline_inSh_isRefused_andEachRemedyWorks() throws Exception {
    script("a", "#!/bin/sh\n\nfalse|true");
    for (String command : List.of("[sh, a]", "[./a]", "[dash, /mycelium/component/a]")) {
      assertThatThrownBy(() -> signed("", "command: " + command))
          .isInstanceOf(RefusedException.class)
          .hasMessageContainingAll(
              "line 3, field 'operations.main'", "line 3 of a ", "bash", "shell-errors: ignore");
    }
    assertThatThrownBy(() -> signed("", "command: [sh, -c, 'a | b']"))
        .hasMessageContaining("line 1 of the inline script");

    assertThat(statusOf("", "command: [bash, a]")).isEqualTo(1);
    assertThat(statusOf("", "command: [sh, -o, pipefail, a]")).isNotZero();
    assertThat(statusOf("", "command: [./a], shell-errors: ignore")).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {". ./lib", "if :; then . \"$(dirname \"$0\")/lib\"; fi"})
  void pipeline_inAFileThatShReads_isRefused(String line) throws IOException {
    script("a", ". ./a\n" + line);
    script("lib", "b | c");

    assertThatThrownBy(() -> signed("", "command: [sh, a]")).hasMessageContaining("line 1 of lib");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          sh lib                           ~ false | true              ~ bash -e -o pipefail lib
          bash -e lib >/dev/null           ~ false | true              ~ bash -e -o pipefail lib
          bash lib                         ~ set -e; false | true      ~ bash -e -o pipefail lib
          A=1 exec ./lib                   ~ #!/bin/sh\\nfalse; true    ~ /bin/sh -e ./lib
          x=$(sh "$(dirname "$0")/lib")    ~ false; true               ~ x=$(sh -e lib)
          d=.; "$d"/lib                    ~ false; true               ~ /bin/sh -e ./lib
          echo | xargs sh -c 'false | :'   ~ :                         ~ echo | xargs bash -e -o pipefail -c 'false | :'
          """)
  void childShell_thatPassesOverAFailure_isRefused_andTheRemedyWorks(
      String call, String child, String remedy) throws Exception {
    script("lib", child);
    script("a", "\n" + call);
    assertThatThrownBy(() -> signed("", "command: [bash, a]"))
        .hasMessageContainingAll("line 2 of a starts", "sh +e'")
        .message()
        .matches(text -> remedy.contains(text.replaceAll("(?s).*Start it with '(.*?)'.*", "$1")));
    assertThat(statusOf("", "command: [bash, a], shell-errors: ignore")).isZero();

    script("a", remedy);
    assertThat(statusOf("", "command: [bash, a]")).isNotZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "#!/bin/bash\nset -euo pipefail\nfalse | true",
        "#!/bin/bash\nset -o errexit\nset -o pipefail\nfalse | true",
        "#!/bin/sh -e\nfalse; true",
        "#!/bin/sh\nexec false",
        "#!/bin/sh\nsh -c 'grep -E \"a|b\" /dev/null'",
        "#!/bin/sh\nset -e; [ $# = 0 ]; ./lib again"
      })
  void childShell_thatStopsAtAFailure_isAccepted(String child) throws Exception {
    script("lib", child);
    script("a", "./lib");

    assertThat(statusOf("", "command: [bash, a]")).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sh +e lib",
        "bash -c 'cd . &&\ntrue'",
        "sh -c 'until true; do sleep 1; done'",
        "sh -c 'echo \"$(dirname \"$0\")\"'",
        "steps=(lib lib)",
        "steps=(./lib\n  ./lib); steps+=(./lib)",
        "[ -z \"$TOOL\" ] || \"$TOOL/a\"",
        "bash strict"
      })
  void call_thatHidesNoFailure_orSaysSo_isAccepted(String call) throws Exception {
    script("lib", "false | true; false; true");
    script("options", "set -eo pipefail");
    script("strict", "source ./options; true | true");
    script("a", ":\n" + call);

    assertThat(statusOf("", "command: [bash, a]")).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          cat <(false)                    ~ kill $$   ~ cat <(false || kill $$)
          while read x; do :; done < <(false | :) ~ kill $$ ~ while read x; do :; done < <(false | : || kill $$)
          : > >(false)                    ~ a pipe    ~ : | false
          false & wait                    ~ wait $pid ~ false & pid=$!; wait $pid
          : || :; { false; } &            ~ wait $pid ~ { false; } & pid=$!; wait $pid
          for i in 1 2; do false & done   ~ wait $pid ~ for i in 1 2; do false & pid=$!; done; wait $pid
          cat <(false); : & wait $!       ~ kill $$   ~ cat <(false || kill $$); : & wait $!
          """)
  void failure_besideTheScript_isRefused_andTheRemedyWorks(
      String script, String advice, String remedy) throws Exception {
    script("a", "\n" + script);
    assertThatThrownBy(() -> signed("", "command: [bash, a]"))
        .hasMessageContainingAll("line 2 of a,", advice, "|| true");
    assertThat(statusOf("", "command: [bash, a], shell-errors: ignore")).isZero();

    script("a", remedy);
    assertThat(statusOf("", "command: [bash, a]")).isNotZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "false || true &",
        "false ||\ntrue & wait",
        "cat <(false || true) <(echo a)",
        ": &>/dev/null; : &>>log; : 2>&1 |& cat",
        "(( 3 & 1 )); for ((i = 0; i <(1); i++)); do :; done",
        ": & : & wait -n; wait -n",
        ": & for job in $(jobs -p); do wait \"$job\"; done",
        ": & pids+=(\"${!}\")",
        "echo 'a & <(b)' \"a & <(b)\" # a &",
        "case a in a) : ;& b) : ;;& esac"
      })
  void script_thatWatchesWhatRunsBesideIt_isAccepted(String script) throws Exception {
    script("a", script);

    assertThat(statusOf("", "command: [bash, a]")).isZero();
  }

  @Test
  void mode_ofTheFile_appliesUnlessTheOperationHasOne() throws IOException {
    String ignore = "shell-errors: ignore";

    assertThat(signed(ignore, "command: [sh, a]")).containsExactly("sh", "a");
    assertThat(signed(ignore, "command: [sh, a], shell-errors: fail"))
        .containsExactly("sh", "-e", "a");
    assertThatThrownBy(() -> signed("shell-errors: no", "command: [a]"))
        .hasMessageContaining("line 4, field 'shell-errors': 'no' is neither fail nor ignore");
  }
}
