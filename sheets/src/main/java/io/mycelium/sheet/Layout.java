package io.mycelium.sheet;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The user's description of a sheet. Columns may be spelled in any way that {@link
 * Sheet#columnName} accepts.
 *
 * @param nameColumns their cells, joined by slashes, name a row
 * @param section the section that has the table, with or without its brackets
 * @param spelling how a refusal advises a change of these choices
 */
public record Layout(
    List<String> nameColumns,
    List<String> fileColumns,
    @Nullable String section,
    @Nullable HashRows hashRows,
    Spelling spelling) {
  /** Normalizes the names. */
  public Layout {
    nameColumns = nameColumns.stream().map(Sheet::columnName).distinct().toList();
    fileColumns = fileColumns.stream().map(Sheet::columnName).distinct().sorted().toList();
    section = section == null ? null : Records.stripped(section.replaceAll("^\\[(.*)]$", "$1"));
  }

  /** The columns that the header must have. */
  List<String> columns() {
    return Stream.concat(nameColumns.stream(), fileColumns.stream()).toList();
  }
}
