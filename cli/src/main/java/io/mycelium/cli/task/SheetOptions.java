package io.mycelium.cli.task;

import io.mycelium.sheet.HashRows;
import io.mycelium.sheet.Layout;
import io.mycelium.sheet.Spelling;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say how to read the sheet of {@code --each-row}. */
final class SheetOptions {
  /** The names of all these options. */
  static final List<String> NAMES =
      List.of("--name-column", "--file-column", "--section", "--hash-rows");

  @Option(
      names = "--name-column",
      paramLabel = "COLUMN",
      split = ",",
      description =
          "The column that names each row's item and output folder (default: name); repeat it for names such as sample/lane.")
  private List<String> nameColumns = new ArrayList<>();

  @Option(
      names = "--file-column",
      paramLabel = "COLUMN",
      split = ",",
      description = "A column with input files, as paths from the sheet's folder; may be repeated.")
  private List<String> fileColumns = new ArrayList<>();

  @Option(
      names = "--section",
      paramLabel = "NAME",
      description = "The sheet's [section] with the table, if several have the name column.")
  private @Nullable String section;

  @Option(
      names = "--hash-rows",
      paramLabel = "CHOICE",
      description = "What to do with rows that begin with #: skip them as comments, or keep them.")
  private @Nullable HashRows hashRows;

  Layout layout() {
    return new Layout(
        nameColumns.isEmpty() ? List.of("name") : nameColumns,
        fileColumns,
        section,
        hashRows,
        Spelling.COMMAND_LINE);
  }
}
