package io.mycelium.cli.client;

import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads how many seconds somebody wants to wait. */
public final class SecondsConverter implements ITypeConverter<Duration> {
  private static final Duration MAX = Duration.ofDays(365);

  @Override
  public Duration convert(String value) {
    try {
      Duration wait = Duration.ofSeconds(Long.parseLong(value));
      if (!wait.isNegative() && wait.compareTo(MAX) <= 0) {
        return wait;
      }
    } catch (NumberFormatException e) {
      throw refusal(value);
    }
    throw refusal(value);
  }

  private static TypeConversionException refusal(String value) {
    return new TypeConversionException(
        "'%s' is not a number of seconds from 0 to %d".formatted(value, MAX.toSeconds()));
  }
}
