package io.mycelium.pipelines;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.FileLists.Entry;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OmissionsTest {
  /** An item is {@code NAME=FILE,FILE}; {@code stdout!} is large, and {@code stdout?} empty. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          s/*/n               | a=n old/b=n old/c=n           | old/b old/c
          s/**/n              | a=n old/b=n                   |
          s/*/*/n             | a=n old/b=n                   | a
          s/*.csv/            | a.csv=n old/b.csv=n c.txt=n   | old/b.csv
          s/*/                | a=n old/b=n .c=n              |
          s/**/n              | a=n .b=n                      | .b
          s/*/n               | a=n,log b=log                 | b
          s/*/*.bam           | a=a.bam b=stdout              | b
          s/*/n; s/*/log      | a=n,log b=log                 | b
          some s/*/n          | a=n b=log                     |
          s/*/good; s/*/bad   | a=good b=bad c=log            | c; c
          s/*/n               | a=n,log,tmp/n b=n             |
          s/a/n               | a=n b=n                       |
          s/tumor*/n          | tumor1=n normal1=n            |
          s/*/chr1/n          | a/chr1=n a/chr2=n             |
          s/old/*/n           | a=n old/b=n                   |
          s/*/*.txt           | a=x.txt,.y.txt,z.log          | a/.y.txt
          s                   | a=log b=log,stdout!           | a
          s                   | a=log b=stdout                | b
          s/*/{log,stdout}    | a=log b=stdout                |
          s/*/log             | a=log b=log,stdout!           |
          s                   | a=n b=stdout?                 | b
          s/*/stdout          | a=stdout b=stdout?            |
          s/*/*.{bam,bai}     | a=x.bam,x.bai b=x.bam         | b/x.bai
          s/*/{good,bad}      | a=good b=bad                  |
          """)
  void outputs_thatASourceSeemsToAskFor_areNamed(
      String sources, String items, @Nullable String named) {
    List<Source.Batch> batches =
        Stream.of(items.split(" ", -1))
            .map(item -> item.split("=", -1))
            .map(item -> batch(item[0], Stream.of(item[1].split(",", -1))))
            .toList();

    assertNames(Omissions.ofStep(sources(sources), _ -> true, batches), named);
  }

  /** A name with a slash at its end is an empty folder. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          input/t/*.csv                  | t/a.csv t/README.md t/doc/x.md t/e/  |
          input/t/*.csv                  | t/a.csv t/.b.csv t/C.CSV t/old/d.csv | t/.b.csv t/C.CSV t/old/d.csv
          input/t/*                      | t/a t/.DS_Store t/._a t/.git/HEAD    |
          input/t/*.csv; input/t/ref/    | t/a.csv t/ref/b.csv                  |
          input/t/key                    | t/key t/old/key                      |
          input/t/*/                     | t/a/x t/a/e/ t/README t/b/           | t/b
          input/t/*/r1; input/t/*/r2     | t/a/r1 t/a/r2 t/b/r1                 | t/b
          input/t/{a,b}.csv              | t/a.csv t/c.csv                      | t/b.csv
          input/t/*/{r1,r2}.fq           | t/a/r1.fq t/a/r2.fq t/b/r1.fq        | t/b/r2.fq
          input/*_R{1,2}.fq              | a_R1.fq a_R2.fq b_R2.fq              | b_R1.fq
          input/*_{1,11}                 | a_1 a_11 b_1 b_11                    |
          input/t/a.{fq,fastq}           | t/a.fq                               |
          input/t/*                      | t/a more/b extra                     | extra more
          some input/*.csv               | a.csv b.txt                          |
          """)
  void inputs_thatASourceSeemsToAskFor_areNamed(
      String sources, String inputs, @Nullable String named) {
    List<String> names = List.of(inputs.split(" ", -1));
    List<String> empty =
        names.stream()
            .filter(name -> name.endsWith("/"))
            .map(name -> name.replaceAll("/$", ""))
            .toList();
    Source.Batch files = batch("", names.stream().filter(name -> !name.endsWith("/")));

    assertNames(
        Omissions.ofInputs(sources(sources), _ -> true, List.of(files), empty, _ -> false), named);
  }

  private static Source.Batch batch(String item, Stream<String> names) {
    return new Source.Batch(
        item, names.map(name -> new Entry(name.replaceAll("[!?]", ""), sizeOf(name), "")).toList());
  }

  private static int sizeOf(String name) {
    return name.endsWith("!") ? 70_000 : name.endsWith("?") ? 0 : 1;
  }

  private static List<Source> sources(String texts) {
    return Stream.of(texts.split("; ", -1))
        .map(text -> Source.of(Field.parse("'" + text + "'"), ""))
        .toList();
  }

  private static void assertNames(List<Warnings.Warning> warnings, @Nullable String expected) {
    assertThat(
            warnings.stream()
                .map(warning -> String.join(" ", warning.names()))
                .collect(Collectors.joining("; ")))
        .isEqualTo(Objects.toString(expected, ""));
  }
}
