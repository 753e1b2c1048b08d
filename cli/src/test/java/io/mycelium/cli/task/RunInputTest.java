package io.mycelium.cli.task;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RunInputTest {
  private static final JsonNode OPERATIONS =
      Json.MAPPER.valueToTree(
          Map.of(
              "put", Map.of("inputs", "key:text ttl?:number force?:boolean tags?:json"),
              "status", Map.of("inputs", ""),
              "old", Map.of("description", "Declares no inputs.")));

  private static String input(String operation, String fields) {
    return new String(RunInput.of(OPERATIONS, operation, List.of(fields.split(" ", -1))), UTF_8);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          put | key=1 ttl=5 force=TRUE | {"key":"1","ttl":5,"force":true}
          put | key=a="b" tags=[1,"x"] | {"key":"a=\\"b\\"","tags":[1,"x"]}
          old | a=7 b=007 c=1.10 d=true e= f=null | {"a":7,"b":"007","c":"1.10","d":true,"e":"","f":"null"}
          old | a:="7" b:={"c":null} c=1,"x":2e1 | {"a":"7","b":{"c":null},"c":"1,\\"x\\":2e1"}
          old | a:=0.20 b:=5e-8 c:=18446744073709551616 | {"a":0.20,"b":5e-8,"c":18446744073709551616}
          old | a:=[0.12345678901234567891,"\\/1"] | {"a":[0.12345678901234567891,"/1"]}
          put | key=a ttl=0.0001 | {"key":"a","ttl":0.0001}
          old | c=1,"x":2 | {"c":"1,\\"x\\":2"}
          """)
  void fields_becomeJsonOfTheDeclaredOrEvidentType(String operation, String fields, String json) {
    assertThat(input(operation, fields)).isEqualTo(json);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          get    | key=a          | there is no operation 'get'; the component has:
          put    | ttl=5          | input 'key' is missing; the operation takes key:text ttl?:number
          put    | key=a kye=b    | there is no input 'kye'
          put    | key=a ttl=soon | is 'soon', which is not of the type number
          put    | key=a key=b    | repeats its key
          status | a=1            | the operation takes no inputs
          old    | word           | not like key=value
          old    | a:=007         | not of the type json
          old    | a:=1.5.5       | not of the type json
          old    | a:={           | not of the type json
          """)
  void fields_thatDoNotFit_areRefusedByName(String operation, String fields, String message) {
    assertThatThrownBy(() -> input(operation, fields)).hasMessageContaining(message);
  }
}
