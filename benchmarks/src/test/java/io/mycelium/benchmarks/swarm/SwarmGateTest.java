package io.mycelium.benchmarks.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class SwarmGateTest {
  private final CommandLine command = new CommandLine(new SwarmBench());

  @ParameterizedTest
  @CsvSource({
    "one-node, B1, B1",
    "cpu-time, B2, B2",
    "shaped-links, B3, B3",
    "shaped-links, B4, B3",
    "cold-start, B5, B5",
    "many-nodes, B6, B6",
    "corrupt-peers, B7, B7",
    "resume, B8, B8",
    "delta, B9, B9"
  })
  void scenario_byNameOrAlias_isFoundAndInTheHelp(String name, String alias, SwarmGate scenario) {
    command.parseArgs(name, alias, alias.toLowerCase(Locale.ROOT));
    List<SwarmGate> parsed = command.getCommandSpec().positionalParameters().getFirst().getValue();

    assertThat(parsed).containsExactly(scenario, scenario, scenario);
    assertThat(command.getUsageMessage()).containsPattern(name + " .*" + alias);
  }

  @Test
  void scenario_unknown_listsTheNames() {
    assertThatThrownBy(() -> command.parseArgs("B10"))
        .hasMessageContaining(
            "unknown scenario 'B10'; choose from one-node, cpu-time, shaped-links, cold-start,"
                + " many-nodes, corrupt-peers, resume, delta");
  }
}
