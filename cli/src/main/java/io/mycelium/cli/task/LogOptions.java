package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.Times;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that the commands for logs share. */
final class LogOptions {
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "Shows only lines from this time on, such as 10m or 2026-03-01T14:00.")
  private @Nullable String since;

  @Option(names = "--timestamps", description = "Prints the time before each line.")
  private boolean timestamps;

  /** The earliest time; a duration counts back from now, with or without a minus. */
  @Nullable Instant since(CommandSpec spec) {
    String text = since;
    return text == null
        ? null
        : checked(
            spec,
            () ->
                Times.parse(
                    text.matches("(\\d+[a-z]+)+") ? "-" + text : text,
                    InstantSource.system().instant(),
                    ZoneId.systemDefault()));
  }

  /** The time of a line and a space, if they were asked for. */
  String time(JsonNode line) {
    String time = Names.fact(line, "time");
    return timestamps && !time.isEmpty() ? TIME.format(Instant.parse(time)) + " " : "";
  }

  /** Turns the refusal of a value into a usage error. */
  private static <T> T checked(CommandSpec spec, Supplier<T> value) {
    try {
      return value.get();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          spec.commandLine(), TerminalText.line(String.valueOf(e.getMessage())), e);
    }
  }
}
