package io.mycelium.pipelines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StepArgumentsTest {
  private static Pipeline with(String fields) {
    return PipelineReader.read("steps:\n  fit: {run: x/y, with: {%s}}".formatted(fields));
  }

  private static Stream<String> warnings(Pipeline pipeline) {
    return Stream.concat(pipeline.unsafe().stream(), pipeline.warnings().stream());
  }

  private static String arguments(Pipeline pipeline) {
    return String.join(" ", pipeline.steps().getFirst().work().arguments());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          a: 0.20                | a=0.20                | write !!float 0.20 for a number, or '0.20'
          a: 0.0001              | a=0.0001              | line 2, field 'steps.fit.with.a': 0.0001 stays a string
          a: 5e-8                | a=5e-8                | !!float 5e-8
          a: 12345678.5          | a=12345678.5          | !!float 12345678.5
          a: 9223372036854775808 | a=9223372036854775808 | !!int 9223372036854775808
          a: [0.5, 1.0]          | a:=[0.5,"1.0"]        | 1.0 stays a string; write
          a: False               | a=False               | write false for a boolean
          a: null                | a=null                | !!null null
          a: x,y                 | a=x y=                | 'steps.fit.with.y': it has no value
          n: 1, N: 2             | n=1 N=2               | 'n' and 'N' share the variable $MYCELIUM_INPUT_N
          """)
  void surprisingValue_keepsItsType_withAWarning(String fields, String arguments, String warning) {
    assertThat(arguments(with(fields))).isEqualTo(arguments);
    assertThat(warnings(with(fields))).singleElement().asString().contains(warning);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          a: 0.001, b: 1.0, c: -7, d: true, e: no, f: 1.2.3 | a=0.001 b=1.0 c=-7 d=true e=no f=1.2.3
          a: !!float 0.20, b: !!float 5e-8, c: !!int 007    | a:=0.20 b:=5e-8 c:=7
          a: [!!float -.5, !!float +1., !!float '0.0']      | a:=[-0.5,1.0,0.0]
          a: '0.20', b: !!str 5, c: [!!str true], d: ''     | a:="0.20" b:="5" c:=["true"] d:=""
          "a": !!float 0.20, "b": [!!null null]             | a:=0.20 b:=[null]
          a: !!null null, b: !!bool False                   | a:=null b:=false
          a: [0.0001, 0.12345678901234567891]               | a:=[1.0E-4,0.12345678901234567891]
          <<: [{<<: {a: 1}}, {a: 2}]                        | a=1
          """)
  void clearValue_hasItsType_withoutAWarning(String fields, String arguments) {
    assertThat(arguments(with(fields))).isEqualTo(arguments);
    assertThat(warnings(with(fields))).isEmpty();
  }

  @Test
  void valueAgainstItsTag_andKeyWithAValue_areRefused() {
    assertThatThrownBy(() -> with("a: !!int 1.5")).hasMessageContaining("does not fit its tag");
    assertThatThrownBy(() -> with("a=1")).hasMessageContaining("write 'name: value'");
  }

  @Test
  void pipelineInJson_hasTheTypesOfYaml() {
    Pipeline pipeline =
        PipelineReader.read(
            """
            {"steps":{"fit":{"run":"x/y","with":{"a":5E-8,"b":[1.0],"c":"3.10","d":null}}}}
            """);

    assertThat(arguments(pipeline)).isEqualTo("a=5E-8 b:=[\"1.0\"] c:=\"3.10\" d=null");
    assertThat(pipeline.warnings()).hasSize(3);
  }
}
