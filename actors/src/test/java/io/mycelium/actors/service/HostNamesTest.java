package io.mycelium.actors.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class HostNamesTest {
  private static final ServiceRule RULE = ServiceModel.rule("serve", "2");
  private static final String LONGEST = ("a".repeat(63) + ".").repeat(3) + "b".repeat(61);

  private static List<String> hosts(String... given) {
    return RULE.withHosts(List.of(given)).hosts();
  }

  @Test
  void spellings_ofOneName_areOneName() {
    assertThat(hosts("www.example", " Shop.Example. ", "shop.example", "intranet"))
        .containsExactly("intranet", "shop.example", "www.example");
    assertThat(hosts("B\u00dcCHER.example", "bu\u0308cher\u3002example.", "XN--bcher-kva.example"))
        .containsExactly("xn--bcher-kva.example");
    assertThat(hosts(LONGEST + ".")).containsExactly(LONGEST);
  }

  @Test
  void name_thatCouldChangeARule_orIsMalformed_isRefused() {
    for (String name :
        List.of(
            "a`) || Host(`b",
            "a\uff40.example",
            "a\nb",
            "a\"b",
            "{{a}}",
            "",
            ".",
            "a..b",
            "a..",
            "-a.b",
            "a-.b",
            "a_b.c",
            "a.b:443",
            "https://a.b",
            "[::1]",
            "a".repeat(64) + ".b")) {
      assertThatThrownBy(() -> hosts(name)).hasMessageContainingAll(name, "like shop.example.org");
    }
  }

  @Test
  void refusal_namesTheRemedy() {
    Map.of(
            "*.example.org",
            "list each name",
            "192.0.2.1",
            "not an address",
            "stra\u00dfe.example",
            "xn--",
            "\u00fc..example",
            "xn--",
            LONGEST + "b",
            "254 characters; give at most 253")
        .forEach(
            (name, remedy) -> assertThatThrownBy(() -> hosts(name)).hasMessageContaining(remedy));
    assertThatThrownBy(() -> RULE.withHosts(IntStream.range(0, 33).mapToObj(i -> "h" + i).toList()))
        .hasMessageContainingAll("33", "at most 32");
  }

  @Test
  void change_ofTheNames_restartsNothing() {
    ServiceModel model = new ServiceModel("north", "south").set("serve", "2").pass(30);
    List<Replica> before = model.endpoints();

    model.apply(new ServiceEvent.RuleSet(RULE.withHosts(List.of("shop.example"))));

    assertThat(model.pass(30).endpoints()).hasSize(2).isEqualTo(before);
  }
}
