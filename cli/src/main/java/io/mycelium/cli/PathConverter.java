package io.mycelium.cli;

import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a path, and refuses one that would name another file than the one that was typed. */
final class PathConverter implements ITypeConverter<Path> {
  /** The beginnings of the arguments that the launcher has converted to UTF-8. */
  private static final String CONVERTED = "MYCELIUM_CONVERTED";

  @Override
  public Path convert(String value) {
    String whole = value.startsWith("/") ? value : System.getProperty("user.dir") + "/" + value;
    boolean converted =
        System.getenv().getOrDefault(CONVERTED, "").contains(value)
            && value.chars().anyMatch(each -> each > 0x7f);
    if (converted || whole.indexOf(ProcessConsole.UNDECODED) >= 0) {
      throw new TypeConversionException(
          "the path '%s' is not in UTF-8; use a name in UTF-8 or ASCII".formatted(whole));
    }
    return Path.of(value);
  }
}
