package io.mycelium.sheet;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Splits a text into lines of cells at one delimiter, and skips the empty ones. */
final class Records {
  private static final int MAX_CELL_CHARS = 1 << 16;

  /** As many as a spreadsheet has. */
  private static final int MAX_CELLS = 1 << 14;

  /**
   * A last line that no text has. FastCSV accepts a quote that is never closed, and then this line
   * becomes the end of that cell.
   */
  private static final String END = "\0";

  private static final String QUOTES =
      "put the whole cell in quotes, and write each quote inside it twice";

  private final Cells cells;
  private final Iterator<Line> lines;
  private final boolean mayHaveComments;

  Records(SheetText text, char delimiter, @Nullable HashRows hashRows) {
    mayHaveComments = hashRows != HashRows.KEEP;
    cells = new Cells(delimiter);
    lines =
        CsvReader.builder()
            .fieldSeparator(delimiter)
            .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
            .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
            .maxBufferSize(MAX_CELL_CHARS)
            .build(cells, text.followedBy("\n" + END))
            .iterator();
  }

  /** The next line that is not empty, or null at the end. */
  @Nullable Line next() {
    try {
      while (lines.hasNext()) {
        Line line = lines.next();
        if (line.cells().size() > MAX_CELLS) {
          throw line.refusal("it has over %d cells; remove some".formatted(MAX_CELLS));
        }
        if (cells.isAfterSpace && !(mayHaveComments && line.beginsWithHash())) {
          throw line.refusal("a space stands before a cell's opening quote; remove the space");
        }
        if (cells.isUnclosed) {
          throw line.refusal("a quote is never closed; " + QUOTES);
        }
        if (cells.swallowedDelimiters >= Math.max(1, line.cells().size() - 1)) {
          throw line.refusal(
              "a cell in quotes holds what looks like the next row; remove the stray quotes, or the line break in the cell");
        }
        if (!line.cell(0).equals(END) && !line.filled().isEmpty()) {
          return line;
        }
      }
      return null;
    } catch (CsvParseException e) {
      throw Line.refusal(
          cells.line(),
          "a quote is not closed at the end of its cell, or a cell has over %d characters; %s"
              .formatted(MAX_CELL_CHARS, QUOTES));
    }
  }

  /** Skips the lines up to the one with this number, which must not be empty; none for 0. */
  void skipTo(int number) {
    for (int last = 0; last < number; ) {
      Line line = next();
      last = line == null ? number : line.number();
    }
  }

  /** A text without the spaces around it, also those that don't break or have no width. */
  static String stripped(String text) {
    int start = 0;
    int end = text.length();
    while (start < end && isSpace(text.charAt(start))) {
      start++;
    }
    while (start < end && isSpace(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(start, end);
  }

  private static boolean isSpace(char c) {
    return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == 0xfeff || c == 0x200b;
  }

  private static final class Cells extends AbstractBaseCsvCallbackHandler<Line> {
    private final List<String> read = new ArrayList<>();
    private boolean isUnclosed;
    private boolean isAfterSpace;
    private final char delimiter;

    /** The delimiters in a cell that may reach from one row's stray quote to that of another. */
    private long swallowedDelimiters;

    Cells(char delimiter) {
      this.delimiter = delimiter;
    }

    private long delimiters(String text) {
      return text.chars().filter(c -> c == delimiter).count();
    }

    int line() {
      return (int) getStartingLineNumber();
    }

    @Override
    protected void handleBegin(long line) {
      read.clear();
      isAfterSpace = false;
      swallowedDelimiters = 0;
    }

    @Override
    protected void handleField(int index, char[] text, int start, int length, boolean quoted) {
      String written = new String(text, start, length);
      int lastBreak = Math.max(written.lastIndexOf('\n'), written.lastIndexOf('\r'));
      if (lastBreak >= 0 && delimiters(written.substring(lastBreak)) >= index) {
        swallowedDelimiters = Math.max(swallowedDelimiters, delimiters(written));
      }
      String cell = stripped(written);
      isUnclosed |= quoted && cell.endsWith(END);
      isAfterSpace |= !quoted && cell.startsWith("\"");
      if (index <= MAX_CELLS) {
        read.add(cell.replace("\r\n", "\n").replace('\r', '\n'));
      }
    }

    @Override
    protected Line buildRecord() {
      return new Line(line(), List.copyOf(read));
    }
  }
}
