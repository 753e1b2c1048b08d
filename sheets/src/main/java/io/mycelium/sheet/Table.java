package io.mycelium.sheet;

import static io.mycelium.sheet.Line.shown;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells the rows of a table from the lines around and among them: titles, comments, sections. */
final class Table {
  private final Layout layout;
  private final Part part;
  private final Line header;
  private final Records records;

  /** The filled cells of the emptiest row so far; the largest integer before the first row. */
  private int fewestFilled = Integer.MAX_VALUE;

  Table(SheetText text, HeaderSearch.Found found, Layout layout) {
    this.layout = layout;
    this.part = found.part();
    this.header = found.line();
    this.records = new Records(text, part.delimiter(), layout.hashRows());
    records.skipTo(header.number());
  }

  /** The next row, which has as many cells as the header; null at the end of the table. */
  @Nullable Line next() {
    Line row = nextOfAnyWidth();
    if (row == null) {
      part.above(header).forEach(this::requireTitle);
      return null;
    }
    if (surplus(row) != 0) {
      throw misfit(row);
    }
    fewestFilled = Math.min(fewestFilled, row.filled().size());
    return row;
  }

  private @Nullable Line nextOfAnyWidth() {
    Line line = records.next();
    while (line != null && isComment(line)) {
      line = records.next();
    }
    if (line == null || line.section() == null) {
      return line;
    }
    if (part.section() == null) {
      throw line.refusal(
          "%s looks like a section, but the table is in none; add a line [Data] above the header to end the table here, or rename the row"
              .formatted(shown(line.first())));
    }
    return null;
  }

  private boolean isComment(Line line) {
    // A spreadsheet may have empty columns on the left of the table.
    boolean hasHash =
        line.beginsWithHash() || line.cell(header.cells().indexOf(header.first())).startsWith("#");
    if (hasHash && layout.hashRows() == null) {
      throw line.refusal(
          "%s begins with '#', so the line may be a comment or data; add %s to leave out such lines, or %s to run them"
              .formatted(
                  shown(line.first()),
                  layout.spelling().hashRows(HashRows.SKIP),
                  layout.spelling().hashRows(HashRows.KEEP)));
    }
    return hasHash && layout.hashRows() == HashRows.SKIP;
  }

  /** Refuses a line above the header that may be another header, or a row that a sort has moved. */
  private void requireTitle(Line line) {
    int filled = line.filled().size();
    boolean fitsAsRow = surplus(line) == 0 && filled >= Math.min(2, fewestFilled);
    boolean fitsAsHeader = !line.beginsWithHash() && filled >= Math.max(2, header.filled().size());
    if ((fitsAsRow || fitsAsHeader) && !isComment(line)) {
      throw line.refusal(
          "the header is ambiguous: line %d has %s, but this line above it is as wide; move it below the header if it is a row, or else remove it"
              .formatted(header.number(), Line.listed(layout.columns())));
    }
  }

  private int surplus(Line line) {
    return line.cells().size() - header.cells().size();
  }

  private IllegalArgumentException misfit(Line row) {
    int cells = row.cells().size();
    if (cells == 1 && row.first().chars().anyMatch(c -> HeaderSearch.DELIMITERS.indexOf(c) >= 0)) {
      return row.refusal(
          "%s is a single cell; use the delimiter of the header on line %d"
              .formatted(shown(row.first()), header.number()));
    }
    boolean isShort = surplus(row) < 0;
    String counts =
        "%d %s, but the header on line %d has %d"
            .formatted(
                cells, cells == 1 ? "cell" : "cells", header.number(), header.cells().size());
    String delimiter = part.delimiter() == '\t' ? "a tab" : "'" + part.delimiter() + "'";
    String quote = "put a cell that has %s in quotes".formatted(delimiter);
    if (fewestFilled != Integer.MAX_VALUE || !allOthersAreLike(row)) {
      return row.refusal(
          "the row has %s; %s"
              .formatted(
                  counts,
                  isShort
                      ? "add %s in the place of each missing cell, or remove the line"
                          .formatted(delimiter)
                      : quote + ", or remove the surplus cell"));
    }
    if (!isShort) {
      return row.refusal(
          "every row has more cells than the header: this one has %s; name the missing column in the header, remove the surplus cells, or %s"
              .formatted(counts, quote));
    }
    List<String> last = header.cells().subList(cells, header.cells().size());
    return row.refusal(
        "every row has fewer cells than the header: this one has %s; if only the last cells are missing, end each row with %s for each of them, or remove %s from the header"
            .formatted(
                counts,
                delimiter,
                last.contains("") ? "the last %d".formatted(last.size()) : Line.listed(last)));
  }

  /** Whether the remaining rows are all too short, or all too long, as this one is. */
  private boolean allOthersAreLike(Line row) {
    for (Line other; (other = nextOfAnyWidth()) != null; ) {
      if (Integer.signum(surplus(other)) != Integer.signum(surplus(row))) {
        return false;
      }
    }
    return true;
  }
}
