package io.mycelium.cli.secret;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.Secrets;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.operator.RefusedException;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Reads the value of a secret. */
final class SecretInput {
  /** A value of the largest size, saved as UTF-32 with a byte order mark and a line end. */
  private static final int MAX_READ_BYTES = 4 * (Secrets.MAX_SECRET_BYTES + 3);

  @Option(names = "--file", paramLabel = "FILE", description = "Reads the value from a file.")
  private @Nullable Path file;

  @Option(
      names = "--raw",
      description =
          "Keeps the bytes as they are. Otherwise the value is text: it is converted to UTF-8,"
              + " and a single line loses its line end.")
  private boolean raw;

  byte[] read() {
    try {
      return value(bytes(), raw);
    } catch (IOException e) {
      throw new RefusedException(
          "%s can't be read: %s".formatted(file == null ? "the input" : file, e), e);
    }
  }

  private byte[] bytes() throws IOException {
    if (file != null) {
      try (InputStream in = Files.newInputStream(file)) {
        return in.readNBytes(MAX_READ_BYTES);
      }
    }
    Optional<Console> terminal = TerminalText.console();
    if (terminal.isEmpty()) {
      return System.in.readNBytes(MAX_READ_BYTES);
    }
    char[] typed = terminal.get().readPassword("Value: ");
    return typed == null ? new byte[0] : new String(typed).getBytes(UTF_8);
  }

  static byte[] value(byte[] read, boolean raw) {
    byte[] value = raw || read.length >= MAX_READ_BYTES ? read : text(read).getBytes(UTF_8);
    if (value.length == 0 || value.length > Secrets.MAX_SECRET_BYTES) {
      throw new RefusedException(
          "the value has %s bytes, allowed are 1 to %d: give it on standard input or with --file"
              .formatted(
                  value.length >= MAX_READ_BYTES
                      ? "more than " + Secrets.MAX_SECRET_BYTES
                      : value.length,
                  Secrets.MAX_SECRET_BYTES));
    }
    return value;
  }

  private static String text(byte[] read) {
    try {
      return TextFile.decode(read, Path.of("the value"))
          .replaceFirst("\\A([^\\r\\n]*)\\r?\\n\\z", "$1");
    } catch (IOException e) {
      throw new RefusedException("the value is not text: use --raw to keep its bytes", e);
    }
  }
}
