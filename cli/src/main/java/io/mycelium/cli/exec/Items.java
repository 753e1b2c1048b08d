package io.mycelium.cli.exec;

import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.task.FileGlob;
import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files or lines for each of which a command runs, and their place in its words. */
final class Items {
  private static final int MAX_ITEMS = 100_000;

  private static final int MAX_LIST_BYTES = 32 << 20;
  private static final Pattern MARK = Pattern.compile("\\{(/?)(\\.?)}");

  private Items() {}

  /** The matching files, relative to the working directory if they are below it. */
  static List<String> files(String glob, Places places) {
    String whole =
        glob.startsWith("/")
                || glob.startsWith("~/")
                || places.workdir().equals(Path.of("").toAbsolutePath())
            ? glob
            : places.workdir() + "/" + glob;
    FileGlob found = FileGlob.ofItems(whole);
    return counted(
        found.names().stream()
            .map(name -> places.text(found.base().resolve(name).toAbsolutePath()))
            .toList(),
        glob);
  }

  /** The lines that are not blank; the file {@code -} is standard input. */
  static List<String> lines(Path file) {
    try (InputStream in = file.toString().equals("-") ? System.in : Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_LIST_BYTES + 1);
      if (bytes.length > MAX_LIST_BYTES) {
        throw new RefusedException(
            "%s has more than %d bytes, which is the limit; split it"
                .formatted(file, MAX_LIST_BYTES));
      }
      return counted(
          TextFile.decode(bytes, file).lines().filter(line -> !line.isBlank()).toList(),
          file.toString());
    } catch (IOException e) {
      throw Refusals.cannotBe("read", file, e);
    }
  }

  private static List<String> counted(List<String> items, String source) {
    if (items.isEmpty() || items.size() > MAX_ITEMS) {
      throw new RefusedException(
          "%s has %d items; give 1 to %d".formatted(source, items.size(), MAX_ITEMS));
    }
    return items;
  }

  static boolean isMarked(String word) {
    return MARK.matcher(word).find();
  }

  /**
   * The words with the item for each mark. A slash in a mark drops the folder, a dot the extension.
   */
  static List<String> filled(List<String> words, String item) {
    return words.stream()
        .map(
            word ->
                MARK.matcher(word).replaceAll(mark -> Matcher.quoteReplacement(part(item, mark))))
        .toList();
  }

  private static String part(String item, MatchResult mark) {
    String name = mark.group(1).isEmpty() ? item : item.substring(item.lastIndexOf('/') + 1);
    return mark.group(2).isEmpty() ? name : name.replaceFirst("(?<=[^/])\\.[^./]*$", "");
  }
}
