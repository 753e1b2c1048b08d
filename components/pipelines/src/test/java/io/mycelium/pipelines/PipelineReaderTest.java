package io.mycelium.pipelines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.FileLists.Entry;
import io.mycelium.api.Steps;
import io.mycelium.api.TaskFailedException;
import io.mycelium.api.json.Json;
import io.mycelium.support.Fields;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PipelineReaderTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ``                                                      | line 1: the pipeline is empty
          step: {}                                                | Did you mean 'steps'?
          steps: {}                                               | it has 0 steps
          steps:\\n\\ta: {}                                       | line 2: YAML allows no tab
          steps:\\n  a: {run: x/y}\\n  a: {run: x/y}              | line 3, field 'steps.a': it is also in line 2
          steps:\\n  a: {run: x/y, flies: [input]}                | Did you mean 'files'?
          steps:\\n  a: {files: [input]}                          | line 2, field 'steps.a': the field 'run' is missing
          steps:\\n  a: {run: wc -l /x}                           | is not like COMPONENT/OPERATION
          steps:\\n  input: {run: x/y}                            | give the step another name
          steps:\\n  count: {run: x/y}\\noutputs: [cuont]         | line 3, field 'outputs': there is no step 'cuont'; there are input, count. Did you mean 'count'?
          steps:\\n  a: {run: x/y, each: b}\\n  b: {run: x/y, files: a} | line 3, field 'steps.b.files': the steps form a cycle: a reads b reads a
          steps:\\n  a: {run: x/y, each: a/*}                     | a reads a
          steps:\\n  a: {run: x/y, each: input/../*}              | an empty part, '.' or '..'
          steps:\\n  a: {run: x/y, each: 'input/[a'}              | is not closed
          steps:\\n  a: {run: x/y, each: [[input]]}               | expected a single value
          steps:\\n  a: {run: x/y, each: []}                      | name a source
          steps:\\n  a: {run: x/y, each: {rows: input}}           | the field 'name' is missing
          steps:\\n  a: {run: x/y, each: {row: input, name: n}}   | Did you mean 'rows'?
          steps:\\n  a: {run: x/y, each: {gather: input, depth: 0}} | give a number from 1 to 8
          steps:\\n  a: {run: x/y, each: [optional input/a/*/, input/b/*/]} | put another one first
          steps:\\n  a: {run: x/y, item-as: n}                    | the step has no items
          steps:\\n  a: {run: x/y, parallel: 0}                   | give a number from 1 to 1000
          steps:\\n  a: {run: x/y, reuse: maybe}                  | neither true nor false
          steps:\\n  a: {run: x/y, with: {x: &x [*x]}}            | too large or too deep
          steps: {a: {run: x/y}}\\n---\\nsteps: {}                | line 3: a second document
          """)
  void badFile_isRefused_withItsLineAndARemedy(String text, String message) {
    assertThatThrownBy(() -> PipelineReader.read(text.translateEscapes()))
        .isInstanceOf(TaskFailedException.class)
        .hasMessageContaining(message);
  }

  @Test
  void file_asPeopleSaveIt_keepsItsValues_andIsSorted() {
    Pipeline pipeline =
        PipelineReader.read(
            "\uFEFF"
                + """
                ---
                x-usual: &usual {run: books/count, options: {where: {disk: ssd}, not-on: [a, b]}}
                steps:
                  second:
                    <<: *usual
                    files: {old: first}
                    with: {country: no, version: 1.10, text: '5', list: [1, 007, {a: true}]}
                  first: {run: books/split}   # a comment
                """
                    .replace("\n", "\r\n"));

    assertThat(pipeline.steps()).extracting(Pipeline.Step::name).containsExactly("first", "second");
    assertThat(pipeline.outputs()).extracting(Source::step).containsExactly("second");
    Steps.Step second = pipeline.steps().getLast().work();
    assertThat(second.arguments())
        .containsExactly(
            "country=no", "version=1.10", "text:=\"5\"", "list:=[1,\"007\",{\"a\":true}]");
    assertThat(second.options()).isEqualTo(Map.of("where", "disk=ssd", "not-on", "a,b"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          s            |     | .h=.h a.txt=a.txt b.csv=b.csv d/c.txt=c.txt d/e/f.txt=f.txt
          s/*          |     | a.txt=a.txt b.csv=b.csv
          s/.*         |     | .h=.h
          s/*.{txt,md} |     | a.txt=a.txt
          s/[!a].???   |     | b.csv=b.csv
          s/**/*.txt   |     | a.txt=a.txt d/c.txt=c.txt d/e/f.txt=f.txt
          s/**.txt     |     | a.txt=a.txt d/c.txt=c.txt d/e/f.txt=f.txt
          s/d/*.txt    |     | c.txt=c.txt
          s/*/         |     | d=c.txt,e/f.txt
          s/d/*/       |     | e=f.txt
          s/*/*.csv    | x   | x/b.csv=b.csv
          s/*/         | x/y | x/y=.h,a.txt,b.csv,d/c.txt,d/e/f.txt
          """)
  void each_makesItems_ofFilesFoldersOrItems(String source, @Nullable String item, String items) {
    List<Entry> files =
        Stream.of(".h", "a.txt", "b.csv", "d/c.txt", "d/e/f.txt")
            .map(name -> new Entry(name, 0, ""))
            .toList();

    assertThat(
            Source.of(Field.parse("'" + source + "'"), "")
                .items(new Source.Batch(Objects.toString(item, ""), files))
                .stream()
                .map(
                    is ->
                        is.name()
                            + "="
                            + String.join(",", is.files().stream().map(Entry::name).toList())))
        .containsExactly(items.split(" ", -1));
  }

  @Test
  void schema_hasTheFieldsThatAreRead() throws IOException {
    Fields schema =
        Fields.of(
            Json.object(Files.readAllBytes(Path.of("../../docs/reference/pipeline.schema.json"))));

    assertThat(schema.object("properties").names()).isEqualTo(PipelineReader.FIELDS);
    assertThat(schema.object("definitions").object("step").object("properties").names())
        .isEqualTo(PipelineReader.STEP_FIELDS);
    assertThat(schema.object("definitions").object("rows").object("properties").names())
        .isEqualTo(PipelineReader.ROWS_FIELDS);
    assertThat(schema.object("definitions").object("gather").object("properties").names())
        .isEqualTo(PipelineReader.GATHER_FIELDS);
  }

  @Test
  void deepValue_isRefusedWithItsLine_andTooManySteps_beforeOneIsRead() {
    assertThatThrownBy(() -> PipelineReader.read("steps:\n  a:\n    with: " + "[".repeat(500)))
        .hasMessageContainingAll("line 3", "use fewer levels");
    StringBuilder many = new StringBuilder("steps:\n");
    for (int step = 0; step < 1_000; step++) {
      many.append("  s%d: {}\n".formatted(step));
    }
    assertThatThrownBy(() -> PipelineReader.read(many.toString()))
        .hasMessageContaining("it has 1000 steps");
  }
}
