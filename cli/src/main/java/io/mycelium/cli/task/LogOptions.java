package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.client.TimeConverter;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that the commands for logs share. */
final class LogOptions {
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

  @Option(
      names = "--since",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Shows only lines from this time on, such as 10m or 2026-03-01T14:00.")
  private @Nullable Instant since;

  @Option(names = "--timestamps", description = "Prints the time before each line.")
  private boolean timestamps;

  /** The earliest time. */
  @Nullable Instant since() {
    return since;
  }

  /** The time of a line and a space, if they were asked for. */
  String time(JsonNode line) {
    String time = Names.fact(line, "time");
    return timestamps && !time.isEmpty() ? TIME.format(Instant.parse(time)) + " " : "";
  }
}
