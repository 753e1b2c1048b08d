package io.mycelium.cli.task;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.cli.output.Refusals;
import io.mycelium.distribution.bundle.OperationArguments;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class EachOptionsTest {
  @Test
  void glob_matchesLikeAShell(@TempDir Path folder) throws IOException {
    Files.createDirectories(folder.resolve("old.txt"));
    for (String name : List.of("b.txt", "a b.txt", ".hidden.txt", "c.md", "old.txt/b.txt")) {
      Files.createFile(folder.resolve(name));
    }

    assertThat(FileGlob.of(folder + "/*.txt").names()).containsExactly("a b.txt", "b.txt");
    assertThat(FileGlob.of(folder + "/**/b.txt").names()).containsExactly("b.txt", "old.txt/b.txt");
    assertThat(FileGlob.of(folder + "/.*").names()).containsExactly(".hidden.txt");
    assertThat(FileGlob.of(folder + "/c.md").names()).containsExactly("c.md");
    assertThat(FileGlob.of("po?.xml").names()).containsExactly("pom.xml");
    assertThatThrownBy(() -> FileGlob.of(folder + "/none/*"))
        .hasMessageContaining("matches no file");
    assertThatThrownBy(() -> FileGlob.of(folder + "/[a")).hasMessageContaining("is not a glob");
  }

  @Test
  void glob_thatListsANameWithoutFiles_isRefused(@TempDir Path folder) throws IOException {
    for (String sample : List.of("s1", "s2")) {
      Files.createFile(Files.createDirectories(folder.resolve(sample)).resolve("r.fq"));
    }

    for (String glob : List.of("/{s1,s9}/r.fq", "/s{1,9}/*", "/{s1,s2}/{r,s9}.fq")) {
      assertThatThrownBy(() -> FileGlob.of(folder + glob)).hasMessageMatching(".* for 's?9';.*");
    }
    for (String glob : List.of("/{s1,s2}/r.fq", "/*/*.{fq,fastq}", "/*/r.{fq,fastq}")) {
      assertThat(FileGlob.of(folder + glob).names()).containsExactly("s1/r.fq", "s2/r.fq");
    }
  }

  @Test
  void glob_thatMatchesASecret_isRefused_andAnIgnoreFileLeavesOutOnlySecrets(@TempDir Path folder)
      throws IOException {
    Files.createFile(folder.resolve("a.txt"));
    Files.createFile(folder.resolve("prod.env"));
    assertThatThrownBy(() -> FileGlob.ofItems(folder + "/*")).hasMessageContaining(": prod.env.");
    assertThat(FileGlob.ofItems(folder + "/prod.env").names()).containsExactly("prod.env");

    Files.writeString(folder.resolve(".myceliumignore"), "*");
    assertThat(FileGlob.ofItems(folder + "/*").names()).containsExactly("a.txt");
    assertThatThrownBy(() -> FileGlob.ofItems(folder + "/*.env"))
        .hasMessageContaining("only secrets");

    Files.writeString(folder.resolve(".myceliumignore"), "!prod.env");
    assertThat(FileGlob.ofItems(folder + "/*").names()).containsExactly("a.txt", "prod.env");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\n\nb c", "\ufeffa\r\n \r\nb c\r\n"})
  void lines_areTheSameWithAMarkAndAnyLineEnds(String text, @TempDir Path folder)
      throws IOException {
    List<String> lines = new ArrayList<>();
    var _ =
        EachOptions.lines(
            Files.writeString(folder.resolve("list"), text),
            line -> {
              lines.add(line);
              return new byte[0];
            },
            _ -> {});

    assertThat(lines).containsExactly("a", "b c");
  }

  @Test
  void lines_noneOrTooLong_areRefused(@TempDir Path folder) throws IOException {
    Path blank = Files.writeString(folder.resolve("blank"), "\n");
    Path wide = Files.writeString(folder.resolve("wide"), "a\n\n" + "x".repeat(70_000));

    assertThatThrownBy(() -> EachOptions.lines(blank, line -> line.getBytes(UTF_8), _ -> {}))
        .hasMessageContaining("has 0 lines");
    assertThatThrownBy(() -> EachOptions.lines(wide, line -> line.getBytes(UTF_8), _ -> {}))
        .hasMessageContainingAll("line 3 of", "70000");
    Path many = Files.writeString(folder.resolve("many"), "a\n".repeat(2_000));
    AtomicInteger made = new AtomicInteger();
    assertThatThrownBy(() -> EachOptions.lines(many, _ -> input(made), _ -> {}))
        .hasMessageContaining("more than 67108864 bytes in all");
    assertThat(made).hasValue(EachOptions.MAX_INPUTS_BYTES / 60_000 + 1);
  }

  @Test
  void lines_beyondTheLimit_areRefusedBeforeAnInputIsMade(@TempDir Path folder) throws IOException {
    Path list = Files.writeString(folder.resolve("list"), "a\n".repeat(1_000_001));
    AtomicInteger made = new AtomicInteger();

    assertThatThrownBy(() -> EachOptions.lines(list, _ -> input(made), _ -> {}))
        .hasMessageContaining("more than 1000000 lines");
    assertThat(made).hasValue(0);
  }

  private static byte[] input(AtomicInteger made) {
    made.incrementAndGet();
    return new byte[60_000];
  }

  @Test
  void folderOfAnItem_staysBelowTheOutputFolder(@TempDir Path folder) throws IOException {
    Files.createSymbolicLink(folder.resolve("link"), folder);
    OutputFolder outputs = new OutputFolder(folder, true);

    assertThatThrownBy(() -> outputs.below("../a")).hasMessageContaining("relative path");
    assertThatThrownBy(() -> outputs.below("link/a")).hasMessageContaining("is a link");
  }

  @Test
  void glob_entersOnlyTheHiddenFoldersThatItNames(@TempDir Path folder) throws IOException {
    for (String name : List.of(".env", "a/.env", ".git/.env", ".git/b", "a/.ci/b")) {
      Files.createDirectories(folder.resolve(name).resolveSibling(""));
      Files.createFile(folder.resolve(name));
    }
    Files.createSymbolicLink(folder.resolve(".git/loop"), folder);

    assertThat(FileGlob.of(folder + "/**/.env").names()).containsExactly(".env", "a/.env");
    assertThat(FileGlob.of(folder + "/**/.*").names()).containsExactly(".env", "a/.env");
    assertThat(FileGlob.of(folder + "/**/.ci/*").names()).containsExactly("a/.ci/b");
  }

  @Test
  void lines_ofMixedTypes_giveOneWarning_unlessTheyHaveAType(@TempDir Path folder)
      throws IOException {
    Path list = Files.writeString(folder.resolve("list"), "0.5\n\n0.20\n.1 \n");

    assertThat(warningsAndInputs(list, List.of()))
        .containsOnlyOnce("warning")
        .contains("lines like '0.20' stay strings", "{\"x\":0.5}{\"x\":\"0.20\"}");
    assertThat(warningsAndInputs(list, List.of(), "--line-type=NUMBER"))
        .isEqualTo("{\"x\":0.5}{\"x\":0.20}{\"x\":0.1}");
    assertThat(warningsAndInputs(list, List.of(), "--line-type=TEXT"))
        .isEqualTo("{\"x\":\"0.5\"}{\"x\":\"0.20\"}{\"x\":\".1 \"}");
    assertThatThrownBy(() -> warningsAndInputs(list, List.of(), "--line-type=JSON"))
        .hasMessageContainingAll("line 4 of", "not of the type json");
  }

  @Test
  void commonArguments_thatStayStrings_areNamedOnce(@TempDir Path folder) throws IOException {
    Path list = Files.writeString(folder.resolve("list"), "a\nb\nc\n");

    assertThat(warningsAndInputs(list, List.of("p=5e-8", "q:=\"1.10\"", "r=0.5", "s=False")))
        .containsOnlyOnce("p=5e-8 stays a string; write p:=5e-8 for a number, or p:='\"5e-8\"'")
        .containsOnlyOnce("s:=false")
        .hasLineCount(3);
    assertThatThrownBy(() -> warningsAndInputs(list, List.of(), "--line-type=NUMBER"))
        .hasMessageContainingAll("line 1 of", "'a' is not a number");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--each-line", "--each-row"})
  void listOrSheet_thatGrowsBeforeTheSubmission_isRefused(String flag, @TempDir Path folder)
      throws IOException {
    Path source = Files.writeString(folder.resolve("source"), "name\na\n");
    Host host = new Host();
    new CommandLine(host).parseArgs(flag, source.toString());
    EachOptions.Items items =
        host.each.read(new RunInput(_ -> new byte[0], Optional.of("")), List.of());
    assertThat(items.names()).isNotEmpty();

    Files.writeString(source, "name\na\nb\n");
    assertThatThrownBy(() -> items.stream().apply(List.of(), _ -> {}).close())
        .hasMessageContainingAll("source", "changed while it was read");
  }

  @CommandLine.Command
  private static final class Host {
    @CommandLine.Mixin final EachOptions each = new EachOptions();
  }

  private static String warningsAndInputs(Path list, List<String> fields, String... options) {
    Host host = new Host();
    StringWriter text = new StringWriter();
    new CommandLine(host)
        .setErr(new PrintWriter(text))
        .parseArgs(
            Stream.concat(Stream.of("--each-line=" + list, "--as=x"), Stream.of(options))
                .toArray(String[]::new));
    RunInput inputs =
        new RunInput(
            all -> Refusals.ofIllegal(() -> OperationArguments.input(Optional.empty(), all)),
            Optional.empty());
    host.each.read(inputs, fields).stream()
        .apply(List.of(), _ -> {})
        .forEach(item -> text.append(new String(Objects.requireNonNull(item.input()), UTF_8)));
    return text.toString();
  }
}
