package io.mycelium.cli.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.TaskContext;
import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.client.FileStamp;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** Reads a task's input from a file, which may be text in any encoding or not text at all. */
public final class InputFile {
  /** An input of the largest size, saved as UTF-32 with a byte order mark. */
  private static final int MAX_FILE_BYTES = 4 * (TaskContext.MAX_INPUT_BYTES + 1);

  private InputFile() {}

  /**
   * The input. Text with a byte order mark, or a file with the extension {@code .json}, becomes
   * UTF-8 without the mark. Other files, and all files if {@code raw} is set, stay as they are.
   */
  public static byte[] read(Path file, boolean raw) {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      FileStamp stamp = FileStamp.of(file);
      bytes = in.readNBytes(MAX_FILE_BYTES + 1);
      stamp.requireUnchanged();
    } catch (IOException e) {
      throw new RefusedException("%s can't be read: %s".formatted(file, e), e);
    }
    boolean text =
        file.toString().toLowerCase(Locale.ROOT).endsWith(".json")
            || (TextFile.hasMark(bytes) && isText(bytes, file));
    boolean whole = bytes.length <= MAX_FILE_BYTES;
    byte[] input = text && whole && !raw ? asUtf8(bytes, file) : bytes;
    if (input.length > TaskContext.MAX_INPUT_BYTES) {
      throw new RefusedException(
          "%s has %s bytes, the limit of an input is %d"
              .formatted(
                  file,
                  whole ? input.length : "more than " + MAX_FILE_BYTES,
                  TaskContext.MAX_INPUT_BYTES));
    }
    return input;
  }

  /** Binary data may begin with the bytes of a mark. */
  private static boolean isText(byte[] bytes, Path file) {
    try {
      return TextFile.decode(bytes, file)
          .codePoints()
          .allMatch(
              c ->
                  Character.isWhitespace(c)
                      || (Character.isDefined(c) && !Character.isISOControl(c)));
    } catch (IOException e) {
      return false;
    }
  }

  private static byte[] asUtf8(byte[] bytes, Path file) {
    try {
      return TextFile.decode(bytes, file).getBytes(UTF_8);
    } catch (IOException e) {
      throw new RefusedException(e.getMessage() + ", or send its bytes unchanged with --raw", e);
    }
  }
}
