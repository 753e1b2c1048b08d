package io.mycelium.cli.demo;

import io.mycelium.cli.output.JsonFile;
import io.mycelium.cli.output.Table;
import io.mycelium.fleet.api.Json;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The results of the demo's steps. */
final class Report {
  /** The figure that says why this machine can't show a step. */
  static final String SKIPPED = "skipped";

  private static final int FIGURES_WIDTH = 110;

  private final List<Step> steps = new ArrayList<>();

  /**
   * One step.
   *
   * @param name the behaviour that the step demonstrates
   * @param ok whether its checks passed
   * @param figures its measurements, in the order in which they are shown; a failed step has {@code
   *     error}, and a skipped one {@value #SKIPPED}
   */
  record Step(String name, boolean ok, Map<String, Object> figures) {
    private boolean skipped() {
      return figures.containsKey(SKIPPED);
    }

    private String mark() {
      return ok ? "ok  " : skipped() ? "skip" : "FAIL";
    }
  }

  void add(Step step) {
    steps.add(step);
  }

  boolean ok() {
    return !steps.isEmpty() && steps.stream().allMatch(step -> step.ok() || step.skipped());
  }

  boolean hasSkipped() {
    return steps.stream().anyMatch(Step::skipped);
  }

  /** The form that {@code --json} writes. */
  void write(Path file) {
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("ok", ok());
    all.put("steps", steps);
    JsonFile.write(file, Json.write(all));
  }

  void print(PrintWriter out) {
    int width = steps.stream().mapToInt(step -> step.name().length()).max().orElse(0);
    out.println();
    for (Step step : steps) {
      List<String> lines = lines(step.figures());
      for (int i = 0; i < lines.size(); i++) {
        String name = i == 0 ? step.name() : "";
        String mark = i > 0 ? "    " : step.mark();
        out.println(
            "%s  %s  %s"
                .formatted(mark, name + " ".repeat(width - name.length()), lines.get(i))
                .stripTrailing());
      }
    }
    out.println();
    out.println(
        "%s It took %.0f s."
            .formatted(verdict(), steps.stream().mapToDouble(Report::seconds).sum()));
    out.flush();
  }

  private String verdict() {
    if (!ok()) {
      return "NOT all steps of the demo passed.";
    }
    return hasSkipped()
        ? "The demo ran without the sandbox, and skipped a step that needs it. The others passed."
        : "All steps of the demo passed.";
  }

  private static double seconds(Step step) {
    return step.figures().get("seconds") instanceof Number seconds ? seconds.doubleValue() : 0;
  }

  private static List<String> lines(Map<String, Object> figures) {
    List<String> parts =
        figures.entrySet().stream()
            .map(figure -> Table.shortened(figure.getKey() + "=" + figure.getValue()))
            .collect(Collectors.toList());
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder();
    for (String part : parts) {
      if (!line.isEmpty() && line.length() + part.length() > FIGURES_WIDTH) {
        lines.add(line.toString());
        line.setLength(0);
      }
      line.append(line.isEmpty() ? "" : "  ").append(part);
    }
    lines.add(line.toString());
    return lines;
  }
}
