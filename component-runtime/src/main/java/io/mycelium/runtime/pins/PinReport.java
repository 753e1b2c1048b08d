package io.mycelium.runtime.pins;

import io.mycelium.api.json.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The record of a lint that was passed, as a file of the bundle. Nodes do not read it.
 *
 * <p>The file is one JSON object with {@code pins} (the form), the counts {@code jars} and {@code
 * classes}, {@code accepted}, and the text {@code notSeen}. If libraries have other findings,
 * {@code libraries} counts them by rule, and {@code libraryExits} lists those that end the JVM.
 *
 * @param linted the result of the lint
 * @param accepted the findings that the author accepts
 * @param libraries the other findings, all of which are in libraries
 */
public record PinReport(
    PinLint.Linted linted, List<AcceptedPins.Accepted> accepted, List<PinFinding> libraries) {
  /** The report's path in the bundle. */
  public static final String PATH = "pins.json";

  /** The version of the report's format. */
  public static final int FORM = 1;

  /** Copies the lists. */
  public PinReport {
    accepted = List.copyOf(accepted);
    libraries = List.copyOf(libraries);
  }

  /**
   * The findings that a report does not accept. It matches by rule, class and call, since lines and
   * jar names may differ between builds.
   *
   * @param report the file of a bundle
   * @throws IllegalArgumentException when it is no report
   */
  public static List<PinFinding> notAccepted(byte[] report, List<PinFinding> findings) {
    Set<List<@Nullable Object>> accepted = new HashSet<>();
    if (Json.object(report).get("accepted") instanceof List<?> all) {
      for (Object each : all) {
        if (each instanceof Map<?, ?> fields) {
          accepted.add(Arrays.asList(fields.get("rule"), fields.get("class"), fields.get("call")));
        }
      }
    }
    return findings.stream()
        .filter(
            finding ->
                !accepted.contains(
                    Arrays.<@Nullable Object>asList(
                        finding.rule().id(), finding.className(), finding.call())))
        .toList();
  }

  /** The report as JSON; equal reports give equal bytes. */
  public byte[] json() {
    List<Map<String, @Nullable Object>> findings = new ArrayList<>();
    for (AcceptedPins.Accepted each : accepted) {
      PinFinding finding = each.finding();
      Map<String, @Nullable Object> fields = place(finding);
      fields.put("why", finding.rule().why());
      fields.put("remedy", finding.rule().remedy());
      fields.put("reason", each.reason());
      findings.add(fields);
    }
    Map<String, @Nullable Object> report = new LinkedHashMap<>();
    report.put("pins", FORM);
    report.put("jars", linted.jars());
    report.put("classes", linted.classes());
    report.put("accepted", findings);
    if (!libraries.isEmpty()) {
      Map<String, Integer> counts = new TreeMap<>();
      libraries.forEach(each -> counts.merge(each.rule().id(), 1, Integer::sum));
      report.put("libraries", counts);
      report.put(
          "libraryExits",
          libraries.stream()
              .filter(each -> each.rule() == PinRule.EXIT)
              .map(PinReport::place)
              .toList());
    }
    report.put("notSeen", PinRule.NOT_SEEN);
    return Json.indented(report);
  }

  private static Map<String, @Nullable Object> place(PinFinding finding) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("rule", finding.rule().id());
    fields.put("jar", finding.jar());
    fields.put("class", finding.className());
    fields.put("method", finding.method());
    fields.put("line", finding.line());
    fields.put("call", finding.call());
    return fields;
  }
}
