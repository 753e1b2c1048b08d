package io.mycelium.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.operator.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The usage of an attempt, a job or the steps of a run, as lines for people; not yet escaped. */
final class UsageText {
  private record Figure(String key, String label) {
    String text(JsonNode number) {
      return key.endsWith("-ms")
          ? Durations.text(Duration.ofMillis(number.asLong()))
          : String.format(Locale.ROOT, "%.1f MiB", number.asDouble() / (1 << 20));
    }
  }

  private static final List<Figure> FIGURES =
      List.of(
          new Figure("duration-ms", "duration"),
          new Figure("processor-ms", "processor time"),
          new Figure("peak-memory-bytes", "peak memory"));

  private UsageText() {}

  /** Takes the facts of an attempt or a job, or a list of steps. */
  static String of(JsonNode usage) {
    if (usage.isArray()) {
      return usage
          .valueStream()
          .map(
              step ->
                  "step %s, %s"
                      .formatted(
                          step.path("name").asText(), of(step.path("facts")).replace("\n", "\n  ")))
          .collect(Collectors.joining("\n"));
    }
    List<String> lines = new ArrayList<>();
    boolean isSummary = usage.has("items");
    if (isSummary) {
      int unread = usage.path("unread").asInt();
      lines.add(
          "ended items: "
              + usage.path("items").asInt()
              + (unread == 0
                  ? ""
                  : " read, and %d not yet; repeat the command to read on".formatted(unread)));
    }
    int reused = usage.path("reused").asInt();
    if (reused > 0) {
      lines.add("reused items: %d, counted with the figures of earlier work".formatted(reused));
    }
    Function<Figure, String> value =
        figure -> isSummary ? spread(figure, usage) : single(figure, usage);
    FIGURES.stream()
        .filter(figure -> usage.has(figure.key()))
        .forEach(figure -> lines.add(figure.label() + " " + value.apply(figure)));
    if (usage.has("missing")) {
      lines.add("missing figures: " + usage.path("missing").asText());
    }
    return String.join("\n", lines);
  }

  private static String single(Figure figure, JsonNode usage) {
    boolean sampled =
        usage.path("sampled").valueStream().anyMatch(key -> key.asText().equals(figure.key()));
    return figure.text(usage.path(figure.key())) + (sampled ? " (sampled)" : "");
  }

  private static String spread(Figure figure, JsonNode usage) {
    JsonNode spread = usage.path(figure.key());
    int sampled = spread.path("sampled").asInt();
    return "median %s%s, maximum %s (%d measured%s)"
        .formatted(
            spread.path("approximate").asBoolean() ? "about " : "",
            figure.text(spread.path("median")),
            figure.text(spread.path("max")),
            spread.path("items").asInt(),
            sampled == 0 ? "" : ", %d of them sampled".formatted(sampled));
  }
}
