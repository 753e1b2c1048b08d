package io.mycelium.kit;

import io.mycelium.runtime.pins.PinFinding;
import io.mycelium.runtime.pins.PinRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reports the lint's findings in libraries: a short warning, and a file with all of them. */
final class LibraryFindings {
  /** The name of the file in the build directory. */
  static final String FILE = "library-pins.txt";

  private LibraryFindings() {}

  /** Writes the file, or deletes that of an earlier build; returns the lines of the warning. */
  static List<String> report(List<PinFinding> findings, Path folder) throws IOException {
    Path file = folder.resolve(FILE);
    if (findings.isEmpty()) {
      Files.deleteIfExists(file);
      return List.of();
    }
    Files.write(file, findings.stream().map(PinFinding::text).toList());
    List<String> lines = new ArrayList<>();
    lines.add(
        "%d calls in libraries may prevent unloading or affect the whole JVM: %s"
            .formatted(findings.size(), countsByRule(findings)));
    lines.add(
        "nodes verify each unload, and move a component that leaks to its own process; all calls: "
            + file);
    List<PinFinding> exits = findings.stream().filter(each -> each.rule() == PinRule.EXIT).toList();
    if (!exits.isEmpty()) {
      lines.addAll(PinFinding.exitWarning(exits).lines().toList());
    }
    return lines;
  }

  private static String countsByRule(List<PinFinding> findings) {
    return findings.stream()
        .collect(
            Collectors.groupingBy(each -> each.rule().id(), TreeMap::new, Collectors.counting()))
        .entrySet()
        .stream()
        .map(rule -> rule.getKey() + " " + rule.getValue())
        .collect(Collectors.joining(", "));
  }
}
