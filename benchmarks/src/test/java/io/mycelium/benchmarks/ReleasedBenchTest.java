package io.mycelium.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.benchmarks.cli.BenchCommands;
import io.mycelium.cli.RootCommand;
import io.mycelium.simulation.SimulationCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Every bench and flag of the last release still exists, unless it is retired. */
final class ReleasedBenchTest {
  static List<Path> lists() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("../compatibility"))) {
      return files.filter(file -> file.endsWith("bench.txt")).toList();
    }
  }

  @ParameterizedTest
  @MethodSource("lists")
  void benches_ofARelease_stillExist(Path list) throws IOException {
    CommandLine program = RootCommand.commandLine();
    new BenchCommands().commands(RootCommand::commandLine).forEach(program::addSubcommand);
    new SimulationCommands().commands(RootCommand::commandLine).forEach(program::addSubcommand);

    assertThat(Files.readAllLines(list))
        // COMPAT(0.6): the list of 0.4.0 has this retired bench.
        .filteredOn(line -> !line.matches("bench evict( .*)?"))
        .isNotEmpty()
        .allMatch(line -> exists(program.getCommandSpec(), line));
  }

  /** A line is command names, then perhaps {@code --flag}, {@code --flag=} or {@code #position}. */
  private static boolean exists(CommandSpec command, String line) {
    if (line.startsWith("-")) {
      var option = command.optionsMap().get(line.replaceFirst("=.*", ""));
      return option != null && (option.arity().max() > 0) == line.contains("=");
    }
    if (line.startsWith("#")) {
      int position = Integer.parseInt(line.substring(1).replaceFirst("=.*", ""));
      return command.positionalParameters().stream()
          .anyMatch(each -> each.index().contains(position));
    }
    String[] words = line.split(" ", 2);
    CommandLine child = command.subcommands().get(words[0]);
    return child != null && (words.length == 1 || exists(child.getCommandSpec(), words[1]));
  }
}
