package io.mycelium.node;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Keeps the generated sections of a page of the manual current. */
final class GeneratedPage {
  private static final String WRITE = "test.docs.write";
  private static final Pattern SECTION =
      Pattern.compile("(?s)(<!-- generated: ([\\w -]+) -->\n).*?(<!-- end -->)");

  /** A code span, which stays as it is, or a character that Markdown would interpret. */
  private static final Pattern MARKUP = Pattern.compile("(`[^`]*`)|[<*~]");

  private GeneratedPage() {}

  /** Compares the page's sections with these, by name, or writes them if the property is set. */
  static void check(Class<?> test, String page, Map<String, String> sections) throws IOException {
    Path file = Rooms.ROOT.resolve(page);
    String committed = Files.readString(file);
    assertThat(SECTION.matcher(committed).results().map(section -> section.group(2)))
        .as("the sections between <!-- generated: NAME --> and <!-- end --> in %s", page)
        .containsExactlyInAnyOrderElementsOf(sections.keySet());
    String current =
        SECTION
            .matcher(committed)
            .replaceAll(
                section ->
                    "$1\n" + Matcher.quoteReplacement(sections.get(section.group(2))) + "\n\n$3");
    if (Boolean.getBoolean(WRITE)) {
      Files.writeString(file, current);
    }
    assertThat(Files.readString(file))
        .withFailMessage(
            "%s is out of date. Rewrite it with: ./mycelium test -Dtest=%s -D%s",
            page, test.getSimpleName(), WRITE)
        .isEqualTo(current);
  }

  /** A row of a table. */
  static String row(String... cells) {
    return Stream.of(cells)
        .map(cell -> text(cell).replace("|", "\\|"))
        .collect(joining(" | ", "| ", " |"));
  }

  /** Plain text with code spans, as one line of Markdown. */
  static String text(String plain) {
    return MARKUP
        .matcher(plain.replaceAll("\\s+", " ").strip())
        .replaceAll(found -> found.group(1) == null ? "\\\\$0" : "$0");
  }
}
