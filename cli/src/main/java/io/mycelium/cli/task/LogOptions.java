package io.mycelium.cli.task;

import io.mycelium.cli.client.TimeConverter;
import io.mycelium.fleet.routes.TasksApi.LogLineFacts;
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
  String time(LogLineFacts line) {
    Instant time = line.time();
    return timestamps && time != null ? TIME.format(time) + " " : "";
  }
}
