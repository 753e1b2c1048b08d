package io.mycelium.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class FieldsTest {
  private static final Map<String, Object> VALUES = Map.of("pin", 4711L, "blank", " ");

  @Test
  void strictFields_absentOrOfAnotherType_areRefusedWithoutTheValue() {
    Fields fields = Fields.of(VALUES);

    assertThatThrownBy(() -> fields.text("pin"))
        .hasMessage("field 'pin' must be a text, it has another type");
    assertThatThrownBy(() -> fields.number("none")).hasMessageContaining("is missing");
    assertThatThrownBy(() -> fields.object("none")).hasMessageContaining("an object");
    assertThatThrownBy(() -> fields.list("pin")).hasMessageContaining("an array");
    assertThatThrownBy(() -> fields.nonBlank("blank", "x")).hasMessageContaining("is blank");
    assertThatThrownBy(() -> fields.number("pin", 1, 10)).hasMessageEndingWith("to 10, it is 4711");
    assertThatThrownBy(() -> fields.only("pin")).hasMessageContaining("'blank' is unknown");
    assertThat(fields.text("none", "default")).isEqualTo("default");
  }

  @Test
  void lenientFields_absent_areEmptyAndKeepTheirRulesWhenNested() {
    Fields.Rules rules = new Fields.Rules(true, IllegalStateException::new);
    Fields fields = rules.read(Map.of("inner", VALUES)).object("inner");

    assertThat(fields.text("pin")).isEqualTo("4711");
    assertThat(fields.object("none").text("none")).isEmpty();
    assertThat(fields.number("none")).isZero();
    assertThat(fields.texts("none")).isEmpty();
    assertThatThrownBy(() -> fields.flag("pin")).isInstanceOf(IllegalStateException.class);
  }
}
