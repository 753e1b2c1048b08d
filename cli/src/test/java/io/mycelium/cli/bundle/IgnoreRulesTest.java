package io.mycelium.cli.bundle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.distribution.ignore.IgnoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class IgnoreRulesTest {
  /** The lines of an ignore file, the files that it ignores, and files that it keeps. */
  private static final String CASES =
      """
      *.log               | a.log,d/.log,a.log/x | a.logs,A.LOG
      /a                  | a,a/b                | d/a
      d/a                 | d/a                  | x/d/a
      d/                  | d/a,x/d/a            | d
      **/d/a              | d/a,x/y/d/a          | xd/a
      d/**                | d/a,d/x/a            | d
      d/**/a              | d/a,d/x/y/a          | d/xa
      d/a**b              | d/axb                | d/a/b
      a?[!b-d][[:digit:]] | axa1                 | axc1,a/a1,axab
      []x-]               | ],-                  | y
      \\#a;\\!b;#c        | #a,!b                | #c
      a  ;b\\ ;c          | a,b ,c               | b
      [a;b\\              | ,                    | [a,a,b,b\\
      *.txt;!k.txt        | a.txt                | d/k.txt
      d;!d/k              | d/k                  | k
      d/*;!d/k            | d/a                  | d/k
      *                   | a                    | component.yaml
      caf\u00e9           | cafe\u0301           | cafe
      """;

  @TempDir private Path top;

  private boolean ignores(String path) throws IOException {
    IgnoreRules rules = IgnoreRules.ofProgram(top);
    Path file = top.resolve(path);
    return rules.ignores(file, false) || rules.highestIgnored(file.resolveSibling("")).isPresent();
  }

  @Test
  void lines_meanWhatTheyMeanToGit_alsoWithAMarkAndCrLf() throws IOException {
    for (String line : CASES.lines().toList()) {
      String[] parts = line.split(" *\\| ", -1);
      Files.writeString(
          top.resolve(IgnoreRules.FILE),
          Character.toString(0xfeff) + parts[0].replace(";", "\r\n"));
      for (String path : parts[1].split(",", -1)) {
        assertThat(path.isEmpty() || ignores(path)).as("%s: %s", line, path).isTrue();
      }
      for (String path : parts[2].split(",", -1)) {
        assertThat(ignores(path)).as("%s: %s", line, path).isFalse();
      }
    }
  }

  @Test
  void danglingLinkOrFolder_inItsPlace_isRefused() throws IOException {
    Path file = Files.createSymbolicLink(top.resolve(IgnoreRules.FILE), Path.of("gone"));
    assertThatThrownBy(() -> ignores(".env")).hasMessageContaining(file + " is neither a file");

    Files.delete(file);
    Files.createDirectory(file);
    assertThatThrownBy(() -> ignores(".env")).hasMessageContaining(file + " is neither a file");
  }

  @Test
  @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void manyStars_areNotTriedInEveryCombination() throws IOException {
    Files.writeString(
        top.resolve(IgnoreRules.FILE), "*a".repeat(20) + "b\n" + "**/a/".repeat(20) + "b");

    assertThat(ignores("a".repeat(60))).isFalse();
    assertThat(ignores("a".repeat(60) + "b")).isTrue();
    assertThat(ignores("a/".repeat(60) + "c")).isFalse();
    assertThat(ignores("a/".repeat(60) + "b")).isTrue();
  }

  @Test
  void remedy_forANameThatEndsWithASpace_escapesIt() {
    assertThat(IgnoreFiles.remedy(top, "a b ")).contains("'/a b\\ ' leaves it out");
  }

  @Test
  void nearerFile_decides() throws IOException {
    Files.writeString(top.resolve(IgnoreRules.FILE), "*.csv");
    Files.writeString(Files.createDirectory(top.resolve("d")).resolve(IgnoreRules.FILE), "!/k.csv");

    assertThat(ignores("d/k.csv")).isFalse();
    assertThat(ignores("d/e/k.csv")).isTrue();
  }
}
