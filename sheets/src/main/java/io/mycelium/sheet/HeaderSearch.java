package io.mycelium.sheet;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the delimiter and the header: the first line that has all the wanted columns. */
final class HeaderSearch {
  static final String DELIMITERS = ",;\t";

  private static final int MAX_TITLE_LINES = 50;
  private static final int MAX_SHOWN_COLUMNS = 20;

  /** Excel's way to name the delimiter. Excel pads it with delimiters when it saves it again. */
  private static final Pattern DECLARATION = Pattern.compile("(?i)\"?sep=([,;|\t])\"?[,;|\t ]*");

  /**
   * A line that may be the header.
   *
   * @param above the lines before it that are not empty
   * @param rest the lines after it
   */
  record Found(Line line, List<Line> above, Records rest) {}

  private final List<String> wanted;
  private final List<Found> seen = new ArrayList<>();
  private @Nullable IllegalArgumentException failure;

  private HeaderSearch(List<String> wanted) {
    this.wanted = wanted;
  }

  /** The header with the columns {@code wanted}, whose names are normalized. */
  static Found find(SheetText text, List<String> wanted) {
    HeaderSearch search = new HeaderSearch(wanted);
    Matcher declaration = DECLARATION.matcher(text.firstLine());
    boolean isDeclared = declaration.matches();
    for (char delimiter : (isDeclared ? declaration.group(1) : DELIMITERS).toCharArray()) {
      search.readStart(new Records(text, delimiter), isDeclared);
    }
    return search.choose();
  }

  private void readStart(Records records, boolean skipsFirst) {
    List<Line> above = new ArrayList<>();
    try {
      if (skipsFirst) {
        var _ = records.next();
      }
      for (Line line; above.size() <= MAX_TITLE_LINES && (line = records.next()) != null; ) {
        seen.add(new Found(line, List.copyOf(above), records));
        if (missing(line).isEmpty()) {
          return;
        }
        above.add(line);
      }
    } catch (IllegalArgumentException e) {
      // Quotes are in the wrong places for every delimiter but the right one.
      failure = failure == null ? e : failure;
    }
  }

  private Found choose() {
    List<Found> headers = seen.stream().filter(each -> missing(each.line()).isEmpty()).toList();
    Found best =
        headers.stream()
            .max(Comparator.comparingInt(each -> each.line().cells().size()))
            .orElseThrow(this::notFound);
    Line header = best.line();
    for (Found other : headers) {
      if (other.line().number() != header.number()
          || !other.line().filled().equals(header.filled())) {
        throw header.refusal(
            "the delimiter is ambiguous, as another one makes a header of line %d; remove any title, or add a first line such as sep=;"
                .formatted(other.line().number()));
      }
    }
    for (Line title : best.above()) {
      if (title.filled().size() >= Math.max(2, header.filled().size())) {
        throw title.refusal(
            "the header is ambiguous: this line is as wide as line %d, but lacks the column %s; add the column, or remove the lines above the header"
                .formatted(header.number(), Line.shown(missing(title).getFirst())));
      }
    }
    return best;
  }

  private List<String> missing(Line line) {
    List<String> columns = line.cells().stream().map(Sheet::columnName).toList();
    return wanted.stream().filter(column -> !columns.contains(column)).toList();
  }

  /** Describes the line that comes closest to a header. */
  private IllegalArgumentException notFound() {
    Line closest =
        seen.stream()
            .map(Found::line)
            .min(
                Comparator.<Line>comparingInt(line -> missing(line).size())
                    .thenComparingInt(line -> -line.filled().size()))
            .orElse(null);
    if (failure != null && (closest == null || closest.filled().size() == 1)) {
      return failure;
    }
    if (closest == null) {
      return Line.refusal(1, "the sheet is empty; write a header, and a row for each item");
    }
    String columns =
        closest.filled().stream()
            .limit(MAX_SHOWN_COLUMNS)
            .map(Line::shown)
            .collect(Collectors.joining(", "));
    return new MissingColumnException(
        closest.number(),
        missing(closest).getFirst(),
        columns + (closest.filled().size() > MAX_SHOWN_COLUMNS ? ", ..." : ""));
  }
}
