package io.mycelium.sheet;

import static io.mycelium.sheet.Line.shown;

import io.mycelium.api.FileNames;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads the paths of a row, and names its files among the inputs of a task. */
final class RowFiles {
  /** From the root, a home folder or a drive, or a URL. */
  private static final Pattern ABSOLUTE = Pattern.compile("/|~/|[A-Za-z]:/|[A-Za-z][-+.\\w]*+://");

  /** A cell that names no file on purpose. */
  private static final String NONE = "-";

  private RowFiles() {}

  /** A file for each of the columns whose cell names one; refuses a row with only empty cells. */
  static List<RowFile> of(int line, List<String> columns, Map<String, String> cells) {
    if (!columns.isEmpty()
        && columns.stream().allMatch(column -> cells.getOrDefault(column, "").isEmpty())) {
      throw Line.refusal(
          line,
          "the row names no file in %s; add the path, remove the line if it is no item, or write '%s' there to run it without a file"
              .formatted(Line.listed(columns), NONE));
    }
    Map<String, String> paths = new LinkedHashMap<>();
    for (String column : columns) {
      String cell = cells.getOrDefault(column, "");
      if (!cell.isEmpty() && !cell.equals(NONE)) {
        paths.put(column, normalized(line, cell));
      }
    }
    List<RowFile> files = new ArrayList<>();
    paths.forEach(
        (column, path) -> {
          String base = baseName(path);
          boolean clashes =
              paths.values().stream()
                  .anyMatch(other -> !other.equals(path) && baseName(other).equalsIgnoreCase(base));
          files.add(new RowFile(column, path, clashes ? column + "/" + base : base));
        });
    try {
      FileNames.check(distinct(files).stream().map(RowFile::name).toList());
    } catch (IllegalArgumentException e) {
      throw Line.refusal(line, String.valueOf(e.getMessage()));
    }
    return files;
  }

  /** The first file of each name. */
  static List<RowFile> distinct(List<RowFile> files) {
    Map<String, RowFile> byName = new LinkedHashMap<>();
    files.forEach(file -> byName.putIfAbsent(file.name(), file));
    return List.copyOf(byName.values());
  }

  private static String normalized(int line, String cell) {
    // No input's name has a backslash, so it can only be the separator of Windows.
    String path = cell.replace('\\', '/');
    if (ABSOLUTE.matcher(path).lookingAt()) {
      throw Line.refusal(
          line,
          "%s is not relative to the sheet; write a path from the sheet's folder, such as reads/a.fq or ../a.fq"
              .formatted(shown(cell)));
    }
    if (List.of("", ".", "..").contains(baseName(path))
        || path.chars().anyMatch(Character::isISOControl)) {
      throw Line.refusal(
          line, "%s is a folder or has a control character; name one file".formatted(shown(cell)));
    }
    Deque<String> parts = new ArrayDeque<>();
    for (String part : path.split("/", -1)) {
      if (part.equals("..") && !parts.isEmpty() && !parts.getLast().equals("..")) {
        parts.removeLast();
      } else if (!part.isEmpty() && !part.equals(".")) {
        parts.addLast(part);
      }
    }
    return String.join("/", parts);
  }

  private static String baseName(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }
}
