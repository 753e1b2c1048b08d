package io.mycelium.distribution.extension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ComponentId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExtensionTest {
  private static final ComponentId HELLO = new ComponentId("hello");

  private static Extension parse(String json) {
    return Extension.parse(HELLO, json.replace('\'', '"'));
  }

  @Test
  void bundled_haveTheReleasedVerbs_andPreloadTheComponentsOfTheRole() {
    List<Extension> all = BundledExtensions.all();

    assertThat(all)
        .filteredOn(each -> !each.commands().isEmpty())
        .extracting(Extension::verb)
        .containsExactly("pipelines", "volume", "vm");
    assertThat(all)
        .filteredOn(Extension::preload)
        .extracting(Extension::verb)
        .containsExactly("advanced-consensus", "network-services");
  }

  @Test
  void shortForm_sendsAllOptionsAsInput() {
    Extension extension =
        parse(
            "{'commands': [{'name': 'a', 'description': '', 'run': 'greet', 'options': [{'name': 'NAME'}, {'name': '--max-times'}]}]}");

    assertThat(extension.operations()).containsExactly("greet");
    assertThat(extension.runs().map(Step.Run::input))
        .containsExactly(Map.of("name", "{name}", "max-times", "{max-times}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'run': 'x', 'kind': 'manage-storage' | remove the field 'kind'
          'run': 'x', 'colour': 1 | commands[0]: unknown fields [colour]
          'run': 'x', 'options': [{'name': '--url'}] | has the option --url already
          'run': 'x', 'options': [{'name': '--a;rm'}] | must be like --size or NAME
          'run': 'x', 'options': [{'name': '--a'}, {'name': 'A'}] | the field 'a' is declared twice
          'run': 'x', 'options': [{'name': '--a', 'type': 'text-file', 'default': 'root.key'}] | default of --a
          'run': 'x', 'options': [{'name': '--a', 'type': 'date'}] | must be one of [text, texts, number
          'steps': [{'open': 'a'}], 'options': [{'name': '--a'}] | the type file
          'steps': [{'upload': '/../../v1/tokens', 'node': ''}] | must be like /files/{name}
          'steps': [{'when': 'a = b', 'fail': ''}] | the condition 'a = b'
          'steps': [{'publish': 'a', 'key': 'b'}], 'options': [{'name': '--a', 'type': 'input-files'}] | the type component-folders
          'steps': [{'publish': 'a', 'key': 'b'}], 'options': [{'name': '--a', 'type': 'component-folders'}, {'name': '--b', 'type': 'file'}] | remove the step 'publish'
          'steps': [{}] | a step has one of the fields
          'table': 'none' | there is no table 'none'
          'options': [] | a command needs
          """)
  void command_thatIsWrongOrReachesTooFar_isRefusedByName(String fields, String message) {
    assertThatThrownBy(
            () -> parse("{'commands': [{'name': 'a', 'description': '', %s}]}".formatted(fields)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void privilegesOfFirstPartyComponents_areRefusedToOthers() {
    String table =
        "{'tables': [{'name': 't', 'title': '', 'item': 'i', 'columns': [{'field': 'i'}], %s}]}";

    assertThatThrownBy(() -> parse("{'verb': 'vm'}"))
        .hasMessageContaining("remove the field 'verb'");
    assertThatThrownBy(() -> parse(table.formatted("'volumes': true")))
        .hasMessageContaining("remove the field 'volumes'");
    assertThatThrownBy(() -> parse(table.formatted("'tasks': 'x', 'progress': '(a*)*b'")))
        .hasMessageContaining("remove the field 'progress'");
    assertThatThrownBy(() -> parse("{'residents': [{'name': 'storage', 'run': 'x', 'on': 'all'}]}"))
        .hasMessageContaining("choose another name");
  }
}
