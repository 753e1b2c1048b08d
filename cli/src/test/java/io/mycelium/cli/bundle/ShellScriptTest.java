package io.mycelium.cli.bundle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ShellScriptTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "a|b",
        "a |\n b",
        "a 2>&1 | b",
        "a || b | c",
        "a#b | c",
        "echo $# | c",
        "echo ${#a} | c",
        "x=$(a | b)",
        "echo \"it's $(a \"(\" | b)\"",
        "echo `a | b`",
        "echo `a \\`b | c\\``",
        "echo ${x:-$(a | b)}",
        "echo $((1 + $(a | b)))",
        "(a | b)",
        "((a; b) | c)",
        "!(a | b)",
        "[[ $(a | b) =~ (c|d) ]]",
        "x=(a $(b | c))",
        "f() { a | b; }",
        "case $(a | b) in c) ;; esac",
        "case a in b|c) d | e ;; esac",
        "case a in b|c) d; esac | e",
        "case a in esac | e",
        "echo case a in b | c",
        "x=\"$(case a in b) c ;; esac | d)\"",
        "cat <<E | b\ntext\nE",
        "cat <<E\n\"' $(a | b)\nE"
      })
  void pipe_isFound(String script) {
    assertThat(ShellScript.read(script).pipeLines()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a || b",
        "a >| b",
        "if [[ $a =~ ^(b|c)$ && $d == @(e|f) ]]; then :; fi",
        "[[ $a =~ b|(#|c) ||\n $d ]]",
        "ls *.@(a|b) ./!(c|d)",
        "case $1 in -@(a|b)|c) ;; d|e) ;; esac",
        "(( a |= 1 << b )); for ((;a|b;)); do :; done",
        "echo $'it\\'s | b'",
        "a \\| b",
        "jq '.a | .b'",
        "grep \"a\\\"|b\"",
        "echo '$(a | b)' \"\\$(a | b)\"",
        "echo \"$(grep \"a|b\")\"",
        "a # it's b | c",
        "a \\\n  # b | c",
        "echo $((1 | (2 << 3) | 4))",
        "echo ${a%|*} \"${a:-it's}\" ${a#'}|'}",
        "case $1 in a|b) c ;; (d | e) f ;; esac",
        "case $1\nin\n  # a | b\n  a | case)\n    case b in c|d) ;; esac\n    ;;\n  e|f) (g)\nesac",
        "if a; then case b in c|d) ;; esac; fi",
        "f() { case b in c|d) ;; esac; }",
        "x=$(case a in b|c) d ;; e|f) ;; esac)",
        "cat <<E\nit's a | b\n E\n|\nE",
        "cat <<-'E' << \\F\n$(a | b)\n\tE\n`a | b`\nF",
        "x=$(cat <<E\n) | a\nE\n)"
      })
  void otherBar_isNoPipe_andHidesNoLaterOne(String script) {
    assertThat(ShellScript.read(script + "\ny | z").pipeLines())
        .containsExactly((int) script.lines().count() + 1);
  }

  @Test
  void anyText_isReadToItsEnd() {
    String[] parts = "case ~in ~esac ~a~ ~\n~|~;;~(~)~$(~$((~${~}~`~'~\"~\\~<<~#~. ".split("~", -1);
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 20_000; i++) {
      String script =
          random.ints(12, 0, parts.length).mapToObj(at -> parts[at]).collect(Collectors.joining());
      assertThat(ShellScript.read(script).pipeLines().size()).as(script).isLessThanOrEqualTo(12);
    }
    assertThatThrownBy(() -> ShellScript.read("$(".repeat(100_000)))
        .hasMessageContaining("run it with bash");
  }
}
