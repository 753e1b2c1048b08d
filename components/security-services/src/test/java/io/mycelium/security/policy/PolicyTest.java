package io.mycelium.security.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mycelium.api.Audit;
import io.mycelium.api.json.Json;
import io.mycelium.support.Fields;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PolicyTest {

  private static Map<String, String> task(String principal) {
    return Map.of("action", "task", "principal.name", principal, "component.name", "vm-manager");
  }

  private static String rule(Policy policy, Map<String, String> facts) {
    return policy.check(facts).map(Policy.Denial::rule).orElse("allowed");
  }

  @Test
  void check_takesTheFirstRuleOfTheActionThatHolds() {
    Policy policy =
        Policy.compile(
            """
            %s# comment
            Deny Load isolated: tier == 'layer'
            allow task people: ['ada', 'bob'].exists(each,
              each == principal.name)

            deny task no-vms: component.name.matches('^vm-[a-z]{1,20}$')
            """
                .formatted("\ufeff")
                .replace("\n", "\r\n"));

    assertThat(rule(policy, task("bob"))).isEqualTo("allowed");
    assertThat(rule(policy, task("ci"))).isEqualTo("no-vms");
    assertThat(rule(policy, Map.of("action", "load", "tier", "layer"))).isEqualTo("isolated");
    assertThat(rule(policy, Map.of("action", "load", "tier", "process"))).isEqualTo("allowed");
  }

  @ParameterizedTest
  @CsvSource({"int(principal.name) > 0", "task.zone == 'absent'"})
  void check_ruleThatCannotBeEvaluated_denies(String condition) {
    Policy.Denial denial =
        Policy.compile("allow task broken: " + condition).check(task("ci")).orElseThrow();

    assertThat(denial.rule()).isEqualTo("broken");
    assertThat(denial.error()).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          deny task a: principal.name ==;                      rule 'a' in line 1 does not compile
          deny task a: principal.nmae == 'x';                  a task rule has the variables principal.name,
          deny load a: principal.name == 'x';                  a load rule has the variables component.name,
          deny task a: principal.name;                         expected type 'bool'
          deny task a: [tier].map(x, x + x)[0] == '';          does not compile
          deny task a: [1].all(x, [2].all(y, x < y));          too costly: it has a loop inside a loop
          deny task a: tier.matches('((a{999}){999}){999}');   too costly: its pattern may expand
          deny task a: tier.matches(task.id);                  must be a literal
          deny task a: tier.matches('(');                      does not compile: error parsing regexp
          forbid task a: true;                                 line 1 is not like
          " ";                                                 the policy has 0 rules
          """)
  void compile_badRule_saysWhy(String text, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Policy.compile(text))
        .withMessageContaining(message);
  }

  @Test
  void compile_beyondALimit_namesIt() {
    String list = IntStream.range(0, 300).mapToObj(n -> "" + n).collect(Collectors.joining(","));
    Map.of(
            "deny task a: [%s].all(x, x in [%s])".formatted(list, list),
            "the limit is 50000",
            "deny task a: " + "(".repeat(1_500) + "true" + ")".repeat(1_500),
            "does not compile",
            "deny task a: 1" + "+1".repeat(1_900) + " > 0",
            "does not compile",
            "deny task a: true\ndeny load a: true",
            "line 2 has the name of an earlier rule",
            "#".repeat(32_001),
            "the limit is 32000")
        .forEach(this::compile_badRule_saysWhy);
  }

  @Test
  void test_countsDenialsOverPages_upToTheLimit() {
    SecurityPolicyEngine engine =
        new SecurityPolicyEngine(
            cursor ->
                new Audit.TaskPage(
                    List.of(
                        new Audit.PastTask("a" + cursor, "ci", List.of(task("ci"))),
                        new Audit.PastTask("b" + cursor, "ada", List.of(task("ada")))),
                    cursor + "+"));

    Map<String, Object> report =
        engine.test(Fields.of(Map.of("rules", "deny task r: principal.name == 'ci'", "tasks", 5L)));

    assertThat(new String(Json.bytes(report), StandardCharsets.UTF_8))
        .contains("\"tested\":5,\"denied\":3,\"by-rule\":{\"r\":3}", "\"task\":\"a++\"")
        .doesNotContain("ada");
  }
}
