package io.mycelium.cli.client;

import io.mycelium.fleet.api.Times;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.TypeConversionException;

/** Reads a TIME argument; a local time is in this machine's time zone. */
public final class TimeConverter implements ITypeConverter<Instant> {
  /** The help text of a TIME argument. */
  public static final String HELP = "TIME is " + Times.FORMS + ".";

  @Override
  public Instant convert(String value) {
    try {
      Instant now = Instant.ofEpochMilli(InstantSource.system().millis());
      return Times.parse(value, now, ZoneId.systemDefault());
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(String.valueOf(e.getMessage()));
    }
  }

  /** Keeps a positional {@code -2h} from being taken for an option. */
  public static final class Positional implements IParameterPreprocessor {
    @Override
    public boolean preprocess(
        Stack<String> arguments, CommandSpec command, ArgSpec matched, Map<String, Object> info) {
      arguments.replaceAll(argument -> argument.matches("-\\d.*") ? "now" + argument : argument);
      return false;
    }
  }
}
