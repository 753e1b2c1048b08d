package io.mycelium.runtime.confinement;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the kernel's text files, which may be missing or vanish with their process. */
public final class ProcFile {
  // Positions in "stat", counted from the field after the name.
  private static final int MEMORY_SIZE = 20;
  private static final int CODE_START = 23;
  private static final int ENVIRONMENT_START = 47;
  private static final int ENVIRONMENT_END = 48;

  private static final int MAX_READS = 20;

  /** About a second, in case the process has to wait for a processor or a disk. */
  private static final int MAX_READS_IN_EXEC = 50_000;

  private ProcFile() {}

  /**
   * A process's variables, each followed by a NUL; empty if it has ended or belongs to another
   * user. During an {@code exec} the kernel shows none or a part of them, so this reads again.
   */
  static String environment(Path process) {
    int reads = 0;
    for (int all = 1; ; all++) {
      String text;
      try {
        text = Files.readString(process.resolve("environ"), StandardCharsets.ISO_8859_1);
      } catch (IOException inaccessible) {
        // Most processes end here, kernel threads too, so they must not cost a second read.
        return "";
      }
      if (text.endsWith("\0")) {
        return text;
      }
      String stat = read(process.resolve("stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
      if (fields.length <= ENVIRONMENT_END || fields[MEMORY_SIZE].equals("0")) {
        return "";
      }
      boolean isInExec = text.isEmpty() && fields[CODE_START].equals("0");
      boolean hasNone = text.isEmpty() && fields[ENVIRONMENT_START].equals(fields[ENVIRONMENT_END]);
      if (isInExec ? all >= MAX_READS_IN_EXEC : (hasNone || ++reads == MAX_READS)) {
        return text;
      }
    }
  }

  /** The file's text; empty if it can't be read. */
  public static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException missing) {
      return "";
    }
  }

  /** The first word after a key at the start of a line; empty if no line has the key. */
  public static String value(String text, String key) {
    return text.lines()
        .map(line -> line.split("\\s+", 3))
        .filter(words -> words.length > 1 && words[0].equals(key))
        .map(words -> words[1])
        .findFirst()
        .orElse("");
  }
}
