package io.mycelium.node.cli;

import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a path, and refuses one that would name another file than the one that was typed. */
final class PathConverter implements ITypeConverter<Path> {
  /** Set by the launcher when it has converted an argument to UTF-8 from this charset. */
  private static final String CONVERTED = "MYCELIUM_CONVERTED_FROM";

  @Override
  public Path convert(String value) {
    String whole = value.startsWith("/") ? value : System.getProperty("user.dir") + "/" + value;
    boolean converted = System.getenv(CONVERTED) != null && value.chars().anyMatch(c -> c > 0x7f);
    if (converted || whole.indexOf(ProcessConsole.UNDECODED) >= 0) {
      throw new TypeConversionException(
          "the path '%s' is not in UTF-8; use a name in UTF-8 or ASCII".formatted(whole));
    }
    return Path.of(value);
  }
}
