package io.mycelium.testbed;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Reads a fleet's logs, to diagnose a failure. */
final class FleetLogs {
  private static final int LINES = 40;

  private FleetLogs() {}

  static String tails(Path data) {
    return tails(data, 3);
  }

  static String tails(Path data, int depth) {
    StringBuilder text = new StringBuilder("the fleet in " + data + " wrote last:\n");
    try (Stream<Path> files = Files.walk(data, depth)) {
      for (Path log : files.filter(file -> file.toString().endsWith(".log")).sorted().toList()) {
        text.append("--- ").append(data.relativize(log)).append('\n').append(tail(log));
      }
    } catch (IOException e) {
      text.append("no logs: ").append(e);
    }
    return text.toString();
  }

  /** All lines of all logs in a folder, rotated ones too. */
  static String whole(Path folder) throws IOException {
    StringBuilder text = new StringBuilder();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path log : files.filter(file -> file.toString().matches(".*\\.log[.\\d]*")).toList()) {
        text.append(new String(Files.readAllBytes(log), StandardCharsets.UTF_8));
      }
    }
    return text.toString();
  }

  static String tail(Path log) {
    try {
      List<String> lines =
          new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
      return String.join("\n", lines.subList(Math.max(0, lines.size() - LINES), lines.size()))
          + "\n";
    } catch (IOException e) {
      return "not readable: " + e + "\n";
    }
  }
}
