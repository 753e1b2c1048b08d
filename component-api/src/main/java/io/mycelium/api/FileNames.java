package io.mycelium.api;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/** The rules for the names of a task's input and output files. Since API 0.1.1. */
public final class FileNames {
  /** The most inputs or outputs that a task names itself; {@link FileLists} hold more. */
  public static final int MAX_FILES = 1_000;

  /** The longest name, in bytes of UTF-8. */
  public static final int MAX_NAME_BYTES = 255;

  private FileNames() {}

  /**
   * Checks that the names can all be files below one folder. A name is a relative path whose parts
   * are separated by {@code /}.
   *
   * @throws IllegalArgumentException for too many names, a repeated one, or one that is invalid
   */
  public static void check(Collection<String> names) {
    check(names, MAX_FILES);
  }

  static void check(Collection<String> names, int most) {
    if (names.size() > most) {
      throw new IllegalArgumentException(
          "more than %d files, which is the limit; pack them into an archive".formatted(most));
    }
    Set<String> seen = new HashSet<>();
    for (String name : names) {
      check(name);
      if (!seen.add(name)) {
        throw refusal(name, "is given twice");
      }
    }
    for (String name : names) {
      for (int end = name.indexOf('/'); end > 0; end = name.indexOf('/', end + 1)) {
        if (seen.contains(name.substring(0, end))) {
          throw refusal(name.substring(0, end), "is also the name of a folder");
        }
      }
    }
  }

  private static void check(String name) {
    int bytes = name.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > MAX_NAME_BYTES) {
      throw refusal(name, "has %d bytes, the limit is %d".formatted(bytes, MAX_NAME_BYTES));
    }
    if (name.codePoints().anyMatch(FileNames::isForbidden)) {
      throw refusal(name, "has a backslash, a control character or bytes that are not UTF-8");
    }
    for (String part : name.split("/", -1)) {
      if (part.isEmpty() || part.equals(".") || part.equals("..")) {
        throw refusal(name, "must be a relative path without an empty part, '.' or '..'");
      }
    }
  }

  private static boolean isForbidden(int character) {
    return character == '\\'
        || character == 0xFFFD
        || Character.isISOControl(character)
        || Character.getType(character) == Character.SURROGATE;
  }

  private static IllegalArgumentException refusal(String name, String why) {
    String shown = name.substring(0, Math.min(name.length(), MAX_NAME_BYTES));
    return new IllegalArgumentException(
        "the file name '%s' %s; choose another name"
            .formatted(shown.replaceAll("[\\p{Cc}\\p{Cs}]", "?"), why));
  }
}
