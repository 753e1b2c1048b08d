package io.mycelium.benchmarks.swarm;

import io.mycelium.benchmarks.measure.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Stack;
import java.util.stream.Stream;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** The gates that the swarm must pass; the limits are in {@link SwarmRows}. */
enum SwarmGate {
  /** To one node, over the loopback interface. */
  B1("one-node"),
  /** The processor time of all, over the loopback interface. */
  B2("cpu-time"),
  /** Over links: when the last node has the bundle, and how much the source sends. */
  B3("shaped-links"),
  /** Nodes that begin in the same second, and a web server as the only source. */
  B5("cold-start"),
  /** Many nodes: how much later than the others the slowest is. */
  B6("many-nodes"),
  /** A fifth of the peers flips bits. */
  B7("corrupt-peers"),
  /** A node that is killed when it has half. */
  B8("resume"),
  /** A new version for a node that has the old one, from a web server. */
  B9("delta");

  static final int MAX_PEERS = 64;

  private final String word;

  SwarmGate(String word) {
    this.word = word;
  }

  /**
   * Reads a scenario's name or alias, in any case. A type converter would not do: picocli drops its
   * error message if the parameter is optional.
   */
  static final class Parser implements IParameterConsumer {
    @Override
    public void consumeParameters(Stack<String> arguments, ArgSpec parameter, CommandSpec command) {
      List<SwarmGate> scenarios = new ArrayList<>(parameter.<List<SwarmGate>>getValue());
      scenarios.add(parse(arguments.pop(), command));
      parameter.setValue(scenarios);
    }

    private static SwarmGate parse(String text, CommandSpec command) {
      // One scenario yields the rows B3 and B4.
      String name = text.equalsIgnoreCase("B4") ? B3.name() : text;
      for (SwarmGate scenario : values()) {
        if (name.equalsIgnoreCase(scenario.word) || name.equalsIgnoreCase(scenario.name())) {
          return scenario;
        }
      }
      List<String> words = Stream.of(values()).map(scenario -> scenario.word).toList();
      throw new ParameterException(
          command.commandLine(),
          "unknown scenario '%s'; choose from %s".formatted(text, String.join(", ", words)));
    }
  }

  /** Whether the gate needs hosts with rate-limited links. */
  boolean hasLinks() {
    return switch (this) {
      case B1, B2, B8 -> false;
      case B3, B5, B6, B7, B9 -> true;
    };
  }

  private int peers() {
    return switch (this) {
      case B1, B8, B9 -> 1;
      case B2 -> 4;
      case B3, B7 -> 8;
      case B5 -> 16;
      case B6 -> 32;
    };
  }

  private List<Integer> megabytes() {
    return switch (this) {
      case B1, B2, B9 -> List.of(512);
      case B3 -> List.of(64, 256, 512);
      case B5, B6, B7 -> List.of(64);
      case B8 -> List.of(1_000);
    };
  }

  /**
   * Measures.
   *
   * @param size of the bundle in millions of bytes; 0 for the sizes of the gate
   * @param count of the nodes that want it; 0 for that of the gate
   */
  List<Row> measure(Scenario.Work work, int size, int count) throws IOException {
    List<Row> rows = new ArrayList<>();
    for (int each : size == 0 ? megabytes() : List.of(size)) {
      rows.addAll(measured(work, count == 0 ? peers() : count, each));
    }
    return rows;
  }

  private List<Row> measured(Scenario.Work work, int count, int size) throws IOException {
    return switch (this) {
      case B1 -> SwarmRows.toOne(work, count, size);
      case B2 -> SwarmRows.processorTime(work, count, size);
      case B3 -> SwarmRows.overLinks(work, count, size);
      case B5 -> SwarmRows.coldNodes(work, count, size);
      case B6 -> SwarmRows.manyNodes(work, count, size);
      case B7 -> SwarmRows.liars(work, count, size);
      case B8 -> SwarmRows.killed(work, size);
      case B9 -> SwarmRows.newVersion(work, size);
    };
  }
}
