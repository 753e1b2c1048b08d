package io.mycelium.sheet;

/** No line of a sheet has all the columns that the caller named. */
public final class MissingColumnException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  private final String column;

  MissingColumnException(int line, String column, String present) {
    super(
        "line %d: the header has no column %s, only %s; add it after a comma, semicolon or tab, or choose another column"
            .formatted(line, Line.shown(column), present));
    this.column = column;
  }

  /** The normalized name of the first column that is missing. */
  public String column() {
    return column;
  }
}
