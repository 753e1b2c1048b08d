package io.mycelium.simulation;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.testbed.LoggedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The record of a run: faults, processes, attempts and stored events. */
final class Story {
  private static final int MAX_LINE_LENGTH = 220;
  private static final Pattern DIGEST = Pattern.compile("([0-9a-f]{8})[0-9a-f]{56}");

  private final VirtualTime time;
  private final List<Line> lines = new ArrayList<>();
  private long fingerprint;

  private record Line(long atMs, Supplier<String> text) {}

  Story(VirtualTime time) {
    this.time = time;
  }

  void note(String text) {
    mix(text);
    lines.add(new Line(time.millis(), () -> text));
  }

  void stored(LoggedEvent event, Digest digest) {
    mix(digest.hex());
    lines.add(
        new Line(
            time.millis(),
            () -> "  %s %s %s".formatted(event.entity(), event.type(), event.fields())));
  }

  /** Adds a fact and its time to the fingerprint. */
  void mix(String fact) {
    fingerprint = (fingerprint * 1_000_003 + time.nanos()) * 31 + fact.hashCode();
  }

  /** A hash of all lines and messages with their times; equal for a run and its replay. */
  long fingerprint() {
    return fingerprint;
  }

  List<String> lines() {
    return lines.stream()
        .map(
            line ->
                String.format(
                    Locale.ROOT, "%8.3f %s", line.atMs() / 1e3, readable(line.text().get())))
        .map(line -> line.substring(0, Math.min(line.length(), MAX_LINE_LENGTH)))
        .toList();
  }

  /** The text with names in place of node ids, and short digests. */
  static String readable(String text) {
    String named = text.replace("\"", "");
    for (int number = 1; number <= Scenario.MAX_NODES + Machine.SPARE_KEYS; number++) {
      NodeId node = Machine.key(number).node();
      named = named.replace(node.value(), "n" + number).replace(node.shortForm(), "n" + number);
    }
    return DIGEST.matcher(named).replaceAll("$1");
  }
}
