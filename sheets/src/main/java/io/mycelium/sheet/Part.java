package io.mycelium.sheet;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The first lines of a section, or of the file up to its first section, as one delimiter splits
 * them.
 *
 * @param section null for the start of the file
 */
record Part(char delimiter, @Nullable String section, List<Line> lines) {
  /**
   * The first line that has the columns. A line with {@code #} may be a comment on the header, so
   * it gives way to a later one, up to the first line without {@code #}.
   */
  Optional<Line> header(List<String> columns) {
    Line header = null;
    for (Line line : lines) {
      if (line.missing(columns).isEmpty()) {
        header = line;
      }
      if (header != null && !line.beginsWithHash()) {
        break;
      }
    }
    return Optional.ofNullable(header);
  }

  List<Line> above(Line header) {
    return lines.subList(0, lines.indexOf(header));
  }
}
